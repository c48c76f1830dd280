package io.balsa.raft.internal.snapshot;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StorageException;
import org.agrona.DirectBuffer;

/**
 * The follower's side of InstallSnapshot (Figure 13): gathers the bytes, has them written beside the loop, and tells
 * the core when the whole snapshot is durable. What has been written of a snapshot stays good when messages are lost
 * and when another leader goes on with the same one.
 *
 * <p>An answer that brings no news makes the {@link SnapshotSender} pause, since it suggests a loss. A position is
 * repeated only when the sender asks, once for a gap, and when the sender may wait for room.
 */
public final class SnapshotReceiver {
    /** A sender never waits for room while fewer bytes are unwritten. */
    private static final int MIN_WINDOW = 1 << 20;

    private final RaftCore core;
    private final Outbox outbox;
    private final Links links;
    private final SnapshotStore store;
    private final Snapshots snapshots;
    /** Brings the state machine up to an installed snapshot. */
    private final Consumer<Snapshot> catchUp;
    /** Says whether the state machine needs a snapshot even of entries that are committed here. */
    private final BooleanSupplier lacksState;
    private final OffLoop.Lane lane;
    private final Members founders;

    /** The snapshot that is being received, or null. */
    private Snapshot wanted;
    private long wantedTerm;
    /** Numbers the receptions. The results of earlier ones are ignored, even for the same snapshot. */
    private long attempt;
    /** Null until the snapshot store is ready for {@code wanted}, and again once all its bytes are there. */
    private SnapshotStore.Receiving incoming;
    private int senderId;
    private long received;
    /** How many of the {@code received} bytes the snapshot store has taken. The rest is in {@code unwritten}. */
    private long written;
    private final UnwrittenBytes unwritten = new UnwrittenBytes();
    /** What the last answer said. */
    private long toldReceived;
    private long toldWritten;
    private boolean gapIsTold;
    private boolean writing;
    /** The snapshot that is durable here and has yet to be installed, or null. */
    private Snapshot arrived;
    private boolean installing;

    public SnapshotReceiver(RaftCore core, Outbox outbox, Links links, SnapshotStore store, Snapshots snapshots,
                            Consumer<Snapshot> catchUp, BooleanSupplier lacksState, OffLoop.Lane lane,
                            Members founders) {
        this.lacksState = lacksState;
        this.founders = founders;
        this.core = core;
        this.outbox = outbox;
        this.links = links;
        this.store = store;
        this.snapshots = snapshots;
        this.catchUp = catchUp;
        this.lane = lane;
    }

    /** Takes a part of a snapshot. An empty one asks how far this snapshot has got here. */
    public void onInstallSnapshot(int fromRow, long term, Snapshot snapshot, long position, DirectBuffer bytes,
                                  int offset, int length, long nowNs) {
        if (!core.onInstallSnapshot(links.id(fromRow), term, nowNs)) {
            outbox.snapshotResult(fromRow, core.currentTerm(), snapshot.index(), snapshot.contentHash(), 0, 0);
            return;
        }
        senderId = links.id(fromRow);
        if (isNeedless(snapshot)) {
            core.onSnapshotInstalled(snapshot.index(), snapshot.term()); // of no use here; the leader is told so
        } else if (arrived != null) {
            install();
        } else if (snapshot.equals(wanted)) {
            wantedTerm = term;
            goOn(position, bytes, offset, length);
        } else if (!isOvertaken(snapshot, term)) {
            begin(snapshot, term);
        }
    }

    private boolean isNeedless(Snapshot snapshot) {
        return snapshot.index() <= core.commitIndex() && !lacksState.getAsBoolean();
    }

    private void goOn(long position, DirectBuffer bytes, int offset, int length) {
        if (incoming == null) {
            return; // the store is not ready for it yet, or has all of it
        }
        if (length > 0 && position == received) {
            take(bytes, offset, length);
        } else if (length == 0) {
            gapIsTold = false;
            tell();
        } else if (position > received && !gapIsTold) {
            gapIsTold = toldReceived == received && toldWritten == written; // else the sender sees a mere write
            tell();
        }
    }

    /**
     * Returns whether this is a late message about a snapshot that the leader has given up. A leader only moves on to
     * newer ones.
     */
    private boolean isOvertaken(Snapshot snapshot, long term) {
        return wanted != null && term == wantedTerm && snapshot.index() < wanted.index();
    }

    /** Begins a reception. The snapshot store resumes a partial copy of {@code snapshot}, and discards any other. */
    private void begin(Snapshot snapshot, long term) {
        final long thisAttempt = ++attempt;
        wanted = snapshot;
        wantedTerm = term;
        incoming = null;
        unwritten.clear();
        toldReceived = -1;
        gapIsTold = false;
        lane.run(() -> store.receive(snapshot), ready -> {
            if (thisAttempt == attempt) {
                incoming = ready;
                received = ready.position();
                written = received;
                proceed();
            }
        }, cause -> giveUp(thisAttempt, snapshot, cause));
    }

    private void take(DirectBuffer bytes, int offset, int length) {
        if (received - written + length > Credentials.MAX_BUFFERED || received + length > wanted.length()) {
            return; // more than was asked for: as good as lost on the way
        }
        unwritten.add(bytes, offset, length);
        gapIsTold = false;
        received += length;
        write();
    }

    private void write() {
        if (writing || unwritten.isEmpty()) {
            return;
        }
        writing = true;
        final long thisAttempt = attempt;
        final Snapshot snapshot = wanted;
        final SnapshotStore.Receiving into = incoming;
        final List<UnwrittenBytes.Block> blocks = unwritten.take();
        lane.run(() -> {
            blocks.forEach(block -> block.writeTo(into));
            return into.position();
        }, position -> {
            writing = false;
            if (incoming == into) { // else another reception has begun meanwhile, and waits for this turn
                written = position;
                unwritten.reuse(blocks);
            }
            if (incoming != null) {
                proceed();
            }
        }, cause -> {
            writing = false;
            giveUp(thisAttempt, snapshot, cause);
        });
    }

    private void proceed() {
        snapshots.onItsWay(written, wanted.length());
        if (received != toldReceived || received - toldWritten >= MIN_WINDOW || received == wanted.length()) {
            tell();
        }
        if (written == wanted.length()) {
            complete();
        } else {
            write();
        }
    }

    private void complete() {
        final long thisAttempt = attempt;
        final Snapshot snapshot = wanted;
        final SnapshotStore.Receiving whole = incoming;
        incoming = null;
        lane.run(whole::complete, isWhole -> {
            if (isWhole) {
                arrived = snapshot;
                install();
            } else {
                snapshots.tell("the snapshot up to entry " + snapshot.index() + " did not arrive as node "
                    + senderId + " announced it: it is dropped and asked for again");
                forget(thisAttempt);
            }
        }, cause -> giveUp(thisAttempt, snapshot, cause));
    }

    /**
     * Installs {@code arrived}, which is durable. If its membership cannot be read, the leader's next message repeats
     * the attempt.
     */
    private void install() {
        if (installing) {
            return;
        }
        installing = true;
        final Snapshot snapshot = arrived;
        lane.run(() -> store.newest().filter(snapshot::equals).flatMap(store::membersOf), members -> {
            installing = false;
            arrived = null;
            installed(snapshot, members.orElse(new Membership.Entry(0, founders.membership())));
            forget(attempt);
        }, cause -> {
            installing = false;
            if (!(cause instanceof StorageException)) {
                throw new IllegalStateException("snapshot " + snapshot + " could not be installed", cause);
            }
            snapshots.tell("the snapshot up to entry " + snapshot.index() + " is here and cannot be read now: "
                + cause.getMessage());
        });
    }

    /**
     * Adopts the snapshot. The log may now be compacted up to it, so the state machine must catch up from the snapshot.
     */
    private void installed(Snapshot snapshot, Membership.Entry members) {
        core.onSnapshotInstalled(snapshot.index(), snapshot.term(), members.index(),
            new Members(members.membership()));
        snapshots.installed(snapshot);
        catchUp.accept(snapshot);
    }

    /** Discards a partial snapshot whose entries were committed through the log meanwhile, to free its disk space. */
    public void dropWhatIsOvertaken() {
        if (incoming != null && isNeedless(wanted)) {
            final Snapshot snapshot = wanted;
            final SnapshotStore.Receiving half = incoming;
            final long thisAttempt = attempt;
            forget(thisAttempt);
            lane.run(() -> {
                half.discard();
                return snapshot;
            }, discarded -> {}, cause -> giveUp(thisAttempt, snapshot, cause));
        }
    }

    /**
     * Abandons the reception. The node survives a failure of the storage: a full disk may have room later, and the
     * leader keeps asking.
     */
    private void giveUp(long thatAttempt, Snapshot snapshot, Throwable cause) {
        if (!(cause instanceof StorageException)) {
            throw new IllegalStateException("snapshot " + snapshot + " could not be received", cause);
        }
        snapshots.tell("the snapshot up to entry " + snapshot.index() + " cannot be received now: "
            + cause.getMessage());
        forget(thatAttempt);
    }

    private void forget(long thatAttempt) {
        if (thatAttempt == attempt) {
            snapshots.onItsWay(0, 0);
            wanted = null;
            incoming = null;
            unwritten.clear();
        }
    }

    private void tell() {
        toldReceived = received;
        toldWritten = written;
        final int row = links.rowOf(senderId);
        if (row >= 0) { // else it was forgotten while the disk wrote
            outbox.snapshotResult(row, core.currentTerm(), wanted.index(), wanted.contentHash(), received, written);
        }
    }
}
