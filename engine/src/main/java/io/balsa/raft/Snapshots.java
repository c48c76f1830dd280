package io.balsa.raft;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;

/**
 * When this node writes its state down, and what comes of it: the log before goes (§7). Every member does so for
 * itself, not only the leader (thesis §5.1). The state is frozen between two commands and written beside the loop.
 *
 * <p>A follower that is sent a snapshot needs the log behind it next. {@link HeldLog} keeps it.
 */
final class Snapshots {
    private final RaftConfig config;
    private final RaftLog log;
    private final SnapshotStore store;
    private final OffLoop.Lane lane;
    private final NodeEvents events;
    private final SnapshotMeters meters = new SnapshotMeters();
    private Optional<Configurations> configurations = Optional.empty();
    private final SnapshotRequests requests = new SnapshotRequests();
    private final HeldLog held = new HeldLog();

    private Optional<Snapshot> newest;
    private long bytesSinceNewest;
    private long bytesWhenFrozen;
    private long dueAtBytes;
    private boolean freezeIsWanted;
    private boolean renewing;
    private boolean writing;
    private boolean compactionIsDue;
    private long compactedTo;
    private long taken;
    private long installed;
    private long received;
    private long receiving;
    private Optional<String> failure = Optional.empty();
    private volatile String worthTelling;

    Snapshots(RaftConfig config, RaftLog log, SnapshotStore store, OffLoop.Lane lane, NodeEvents events) {
        this.config = config;
        this.log = log;
        this.store = store;
        this.lane = lane;
        this.events = events;
        newest = store.newest();
        compactionIsDue = newest.isPresent(); // the last process may have ended between the two
        dueAtBytes = config.snapshotEveryBytes() == 0 ? Long.MAX_VALUE : config.snapshotEveryBytes();
    }

    /** From here on a snapshot says who belonged to the group by these. */
    void nameMembersBy(Configurations newestFirst) {
        configurations = Optional.of(newestFirst);
    }

    /** Writes the members as of entry {@code index}, in the form that all of them can read. */
    private Snapshot save(long index, long term, long stateHash, StateMachine.View view,
                          Optional<Membership.Entry> members) {
        if (members.filter(entry -> entry.membership().level() > 1).isPresent()) {
            return store.save(index, term, stateHash, members.get(), view);
        }
        final SortedSet<Integer> ids = members.map(entry -> entry.membership().members().stream()
            .map(Membership.Member::id).collect(Collectors.toCollection(TreeSet::new)))
            .map(found -> (SortedSet<Integer>) found).orElse(config.members());
        return store.save(index, term, stateHash, ids, view);
    }

    Optional<Snapshot> newest() {
        return newest;
    }

    /** An entry of so many bytes was applied. */
    void applied(int bytes) {
        bytesSinceNewest += bytes;
        held.onApplied(bytes);
    }

    /** Whether the state is to be frozen now, between two commands: a command itself may have asked for it. */
    boolean isDue() {
        lookAtRequests();
        return !writing && (freezeIsWanted || bytesSinceNewest >= dueAtBytes && !held.delaysSnapshot());
    }

    /** Asks for a snapshot of what is applied by now. Any thread; completed on the loop. */
    CompletableFuture<Long> request() {
        return requests.ask();
    }

    /** Also while none can be taken, so that whoever asked does not keep the loop awake. */
    void lookAtRequests() {
        if (requests.areUnseen()) {
            freezeIsWanted |= requests.anybody();
        }
    }

    /**
     * Keeps the log behind a snapshot that this peer is sent. While replication takes less than half of the path, the
     * log grows by less than the snapshot's length during the transfer; twice that is allowed.
     */
    void hold(int row, Snapshot snapshot) {
        held.hold(row, snapshot.index(), 2 * snapshot.length() + config.keepLogBytes());
    }

    HeldLog held() {
        return held;
    }

    /** The newest one cannot be read: another is written from the state in memory, which is sound. */
    void renew(String why) {
        if (!writing) {
            freezeIsWanted = true;
            renewing = true;
            tell("the snapshot up to entry " + newest.map(Snapshot::index).orElse(0L) + " is unusable (" + why
                + "): another is written from memory; check the disk");
        }
    }

    /** The state after entry {@code index} is frozen: has it written. */
    void frozen(long index, long term, long stateHash, Optional<StateMachine.View> view) {
        requests.serve();
        freezeIsWanted = false;
        if (view.isEmpty()) {
            dueAtBytes = Long.MAX_VALUE;
            requests.refuse("this state machine offers no view of its state to be written; implement freeze and"
                + " restore");
        } else if (index == newest.map(Snapshot::index).orElse(0L) && !renewing) {
            bytesSinceNewest = 0; // nothing has been applied since
            requests.answer(index);
        } else {
            events.snapshotBegun(index);
            writing = true;
            renewing = false;
            bytesWhenFrozen = bytesSinceNewest;
            final Optional<Membership.Entry> members = configurations
                .map(all -> new Membership.Entry(all.indexAt(index), ((Members) all.at(index)).membership()));
            lane.run(() -> save(index, term, stateHash, StateStreams.writing(view.get()), members), this::saved,
                this::notSaved);
        }
    }

    private void saved(Snapshot snapshot) {
        writing = false;
        taken++;
        events.snapshotTaken(snapshot);
        meters.written(snapshot, events.snapshotAgeNs());
        failure = Optional.empty();
        worthTelling = null;
        become(snapshot);
        bytesSinceNewest -= bytesWhenFrozen;
        requests.answer(newest.orElseThrow().index());
    }

    /** The log is whole, so nothing is lost; the next attempt waits until it has grown by some more. */
    private void notSaved(Throwable cause) {
        writing = false;
        final boolean noMemory = cause instanceof OutOfMemoryError;
        if (!noMemory && !(cause instanceof StorageException)) {
            throw new RaftException("the state could not be written (" + cause + "): this node stops, since its "
                + "snapshot would be wrong; fix the state machine's view", cause);
        }
        if (config.snapshotEveryBytes() > 0) {
            dueAtBytes = bytesSinceNewest + Math.max(1, config.snapshotEveryBytes() / 4);
        }
        final String why = noMemory ? "this process is out of memory; give it more heap (-Xmx)" : cause.getMessage();
        failure = Optional.of(why);
        events.snapshotFailed(why);
        tell("no snapshot was taken, the log keeps growing: " + why);
        requests.refuse(why);
    }

    /** So many bytes are written here of one that a leader is sending, {@code of} 0 if none is on its way. */
    void onItsWay(long bytes, long of) {
        received = bytes;
        receiving = of;
    }

    /** One that a leader sent is here, whole and durable. */
    void installed(Snapshot snapshot) {
        installed++;
        events.snapshotInstalled(snapshot);
        worthTelling = null;
        if (snapshot.index() > newest.map(Snapshot::index).orElse(0L)) {
            become(snapshot);
            bytesSinceNewest = 0;
            bytesWhenFrozen = 0;
        }
    }

    private void become(Snapshot snapshot) {
        if (snapshot.index() < newest.map(Snapshot::index).orElse(0L)) {
            return; // a newer one was received while this one was written
        }
        newest = Optional.of(snapshot);
        dueAtBytes = config.snapshotEveryBytes() == 0 ? Long.MAX_VALUE : config.snapshotEveryBytes();
        held.moveUp();
        compactionIsDue = true;
    }

    /**
     * Lets the log go up to the newest snapshot, or the one that some follower needs it from. Not before it has made
     * durable itself what it is to drop: what is committed, and applied, may be on the disks of the others alone so
     * far.
     *
     * @param durableIndex how far the log has come
     */
    void compactLog(long durableIndex) {
        if (!compactionIsDue) {
            return;
        }
        final long index = Math.min(newest.orElseThrow().index(), held.lowestIndex());
        if (index > compactedTo && index <= durableIndex && log.compact(index, config.keepLogBytes())) {
            compactedTo = index;
        }
        compactionIsDue = compactedTo < newest.orElseThrow().index();
    }

    /** Something about snapshots that an operator should hear of, though the node goes on. */
    void tell(String what) {
        worthTelling = what;
    }

    /** What was told last, null if all has gone well since. Any thread. */
    String worthTelling() {
        return worthTelling;
    }

    /** Nothing more is taken: whoever waits is told. The loop, or whoever ends it. */
    void stop() {
        requests.stop();
    }

    RaftStatus.Snapshots status() {
        final long index = newest.isPresent() ? newest.get().index() : 0;
        return new RaftStatus.Snapshots(index, log.firstIndex(), taken, installed,
            writing, received, receiving, failure);
    }

    SnapshotMeters meters() {
        return meters;
    }
}
