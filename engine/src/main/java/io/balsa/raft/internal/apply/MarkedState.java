package io.balsa.raft.internal.apply;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Timed;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.io.DirectBufferInputStream;

/**
 * Writes and checks the {@link StateMark} that each checkpoint stores with a state on disk. It is used only at the
 * start and within calls of the state machine.
 */
public final class MarkedState {
    private static final String REBUILD = "start this node with BalsaNode.rebuild(true), so that its peers restore it";
    private static final String REPLACE =
        "start this node with BalsaNode.rebuild(true), so that its peers replace the state";

    private final StateMachine<?> machine;
    private final OnDisk disk;
    private final Storage.Identity owner;
    private final StateDigests digests;
    private final NodeLog log;

    /** @param member the member's name for warnings */
    public MarkedState(StateMachine<?> machine, OnDisk disk, Storage.Identity owner, String member) {
        this.machine = machine;
        this.disk = disk;
        this.owner = owner;
        digests = new StateDigests(machine);
        log = new NodeLog(GuardedLogger.of(StateMachine.class), member);
    }

    /**
     * Opens the state, and returns the mark of its last checkpoint if it has one. It refuses the mark of another
     * cluster, node or directory, and one of a term above {@code currentTerm}: the directory is then an older copy.
     * A mark of index 0 stands on a {@link GivenState}, which suits any founder.
     *
     * @param currentTerm the term that is stored in the node's directory
     * @param isRebuilt whether the directory has given up its votes, so that such a mark of this node is only ignored
     * @throws RaftException when the mark does not belong to this directory
     */
    public Optional<StateMark> open(long currentTerm, boolean isRebuilt) {
        final Optional<StateMark> found = StateMark.of(disk);
        if (found.isPresent() && found.get().index() > 0) {
            final StateMark mark = found.get();
            mark.requireOwner(owner.clusterId(), owner.nodeId());
            if (isRebuilt && (mark.storeId() != owner.storeId() || mark.term() > currentTerm)) {
                return Optional.empty();
            }
            if (mark.storeId() != owner.storeId()) {
                throw new LogCorruptException("the state on disk was written beside another directory of node "
                    + owner.nodeId() + ", whose votes are missing here; give that directory, or " + REPLACE);
            }
            if (mark.term() > currentTerm) {
                throw new LogCorruptException("the state on disk is of term " + mark.term() + ", its directory of term "
                    + currentTerm + ": the directory is an older copy and may lack votes; " + REPLACE);
            }
        }
        return found;
    }

    /**
     * Prepares the state machine for its first command. It freezes and releases one view, to check that the state
     * machine offers them.
     *
     * @param mark the checkpoint to resume from
     * @param isGiven whether the state gets a durable mark of index 0, as a {@link GivenState}
     * @throws RaftException when the state contradicts the mark, or the state machine offers no view
     */
    public void begin(Optional<StateMark> mark, boolean isGiven) {
        final int version = mark.flatMap(StateMark::members).map(entry -> entry.membership().version()).orElse(0);
        machine.versioned().ifPresent(versioned -> versioned.onVersion(version, version));
        try {
            if (mark.isPresent()) {
                resume(mark.get());
            } else {
                readSessions(InputStream.nullInputStream());
                if (isGiven) {
                    checkpoint(0, 0, Levels.FIRST, Optional.empty()).run();
                }
            }
        } catch (IOException e) {
            throw new StorageException("the state on disk cannot be prepared: "
                + FileFailures.explain(e, "check the disk's space and health"), e);
        }
        machine.freeze().orElseThrow(() -> new RaftException("this state machine is OnDisk and offers no view, so a"
            + " member that lags could never catch up; implement freeze and restore")).release();
    }

    /**
     * Reads the whole view, and returns its length and CRC32C in one number. That compares given states better than the
     * hash: a running sum leaves out the rows that were there before it. It is 0 if the view fails, as it may before
     * the group's first version.
     */
    public long checksum() {
        final StateMachine.View view = machine.freeze().orElseThrow();
        final CRC32C crc = new CRC32C();
        try (DataOutputStream out =
            new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), crc))) {
            view.writeTo(out);
            return (out.size() + 1L) << Integer.SIZE | crc.getValue();
        } catch (IOException | RuntimeException e) {
            log.warn("the state on disk is not compared with the other founders', since its view failed ("
                + Stop.oneLine(e) + "); correct the view");
            return 0;
        } finally {
            view.release();
        }
    }

    /** Throws if the state contradicts the mark, and blocks for a force. */
    private void resume(StateMark mark) throws IOException {
        final int level = mark.members().map(entry -> entry.membership().level()).orElse(Levels.FIRST);
        machine.onLevel(level);
        readSessions(new DirectBufferInputStream(mark.sessions()));
        final long hash = digests.compared(level);
        if (digests.contradicts(hash, mark.stateHash())) {
            throw contradiction(mark, "its digest is " + Long.toHexString(hash) + ", not "
                + Long.toHexString(mark.stateHash()),
                "if stateHash has changed or differs between processes, correct it and raise stateHashVersion, which"
                    + " accepts the state unchecked, since stateHashEvery(0) leaves this check on; otherwise commit"
                    + " only in checkpoint");
        }
        if (machine instanceof Timed && time() != mark.time()) {
            throw contradiction(mark, "its time is " + time() + ", not " + mark.time(),
                "commit the time with the data");
        }
        if (machine instanceof Timed && date() != mark.date()) {
            throw contradiction(mark, "its date is " + date() + ", not " + mark.date(),
                "commit the date with the data");
        }
        digests.warnIfUnchecked(hash, mark.stateHash(), mark.index(), log);
        // After kill -9 the mark may be in the page cache alone, and the log is about to rely on it.
        disk.checkpoint(withKeptReplies(mark).encode()).run();
    }

    /**
     * Returns {@code mark} with the present session table, since this member may keep fewer replies than the mark has.
     */
    private StateMark withKeptReplies(StateMark mark) throws IOException {
        return new StateMark(mark.clusterId(), mark.nodeId(), mark.storeId(), mark.index(), mark.term(),
            mark.stateHash(), mark.time(), mark.date(), mark.members(), writeSessions());
    }

    /**
     * A rebuild never clears such a state by itself: a changed program would find the contradiction at every member,
     * and lose all copies.
     */
    private static LogCorruptException contradiction(StateMark mark, String finding, String cure) {
        return new LogCorruptException("the state on disk is not the one after entry " + mark.index() + " (" + finding
            + "): " + cure + ". If the state is wrong and a majority serves without this node, delete the state, and "
            + REBUILD);
    }

    private void readSessions(InputStream table) throws IOException {
        if (machine instanceof SessionMachine<?> sessions) {
            sessions.restoreSessions(table);
        } else if (table.read() >= 0) {
            throw new RaftException("the state on disk has sessions and this state machine has none: wrap it in"
                + " ExactlyOnce.of, as before");
        }
    }

    /** Returns the encoded session table, which is empty for a state machine without sessions. */
    private UnsafeBuffer writeSessions() throws IOException {
        final ByteArrayOutputStream table = new ByteArrayOutputStream();
        if (machine instanceof SessionMachine<?> sessions) {
            sessions.writeSessions(table);
        }
        return new UnsafeBuffer(table.toByteArray());
    }

    /** Commits the state after the entry {@code index} with its mark. Returns the action that makes both durable. */
    OnDisk.Force checkpoint(long index, long term, int level, Optional<Membership.Entry> members) throws IOException {
        return disk.checkpoint(new StateMark(owner.clusterId(), owner.nodeId(), owner.storeId(), index, term,
            digests.stored(level), time(), date(), members, writeSessions()).encode());
    }

    /** Deletes the state on disk, before a restore or entry 1. */
    void clear() throws IOException {
        disk.clear();
    }

    private long time() {
        return machine instanceof Timed timed ? timed.now() : 0;
    }

    private long date() {
        return machine instanceof Timed timed ? timed.date() : 0;
    }
}
