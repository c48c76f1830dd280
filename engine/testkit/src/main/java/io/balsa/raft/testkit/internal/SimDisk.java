package io.balsa.raft.testkit.internal;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.CommittedLog;

/**
 * Models one server's disk, which outlives its processes and holds the data that they have forced. Each {@link #open}
 * starts the life of one process.
 */
public final class SimDisk implements CommittedLog.Disk {
    /** Watches what a node does to its disk. */
    public interface Observer {
        /** Watches nothing. */
        Observer NONE = new Observer() {
        };

        default void onAppend(int node, LogEntry entry) {
        }

        default void onTruncate(int node, LogImage log, long index) {
        }

        default void onPersistVote(int node, long term, int votedFor, long newTerm, int newVotedFor) {
        }

        /** Returns the entry that any node has appended with this index and term, or null if it is unknown. */
        default LogEntry find(long index, long term) {
            return null;
        }

        /** Called when a node has saved a snapshot of its state machine. */
        default void onSnapshot(int node, SnapshotStore.Snapshot snapshot) {
        }

        /** Reports a violation in a background task, where the node would swallow an exception. */
        default void onViolation(String what) {
            throw new Violation(what);
        }

        /** Called after a successful force; {@code last} is the last entry on the disk now, or null. */
        default void onForced(int node, LogEntry last) {
        }
    }

    /** The probability that makes even appends fail for certain, since {@link SimLog} divides it by four for them. */
    private static final double CERTAIN = 4;

    private final int nodeId;
    private final long clusterId;
    private long storeId;
    /** The storage id with which the group was founded, until that directory is demoted. */
    private long foundingStoreId;
    private long secondFoundingStoreId;
    private long namedStoreId;
    /** The founders that were stored last, keyed by the storage id of that time. */
    private Map<Long, Set<Integer>> founders = Map.of();
    /** The note of the founding, keyed in the same way. */
    private Map<Long, Storage.Founding> foundings = Map.of();
    private Map<Long, byte[]> pasts = Map.of();
    /** Runs before the founders are stored, so that a test can fail that. */
    Runnable beforeFounders = () -> {};
    private Storage.Standing standing = Storage.Standing.VOTER;
    private Durability durability = Durability.FORCED;
    private boolean recoversUnsafely;
    private boolean rebuilds;
    private Runnable beforeDemotion = () -> {};
    private long logForceNs;
    private long voteForceNs;
    private boolean damaged;
    private final int maxCommandLength;
    private final long pendingLimit;
    private final Schedule schedule;
    private final RandomGenerator random;
    private final Observer observer;
    private final LogImage image = new LogImage();
    /** The log before its last loss. Acknowledgements that were sent from it may still be counted. */
    private LogImage lost = new LogImage();
    private final SimSnapshots snapshots = new SimSnapshots();
    private final SimState state = new SimState();
    /** Whether the state was wiped, and no snapshot covers the entries that the log has dropped. */
    private boolean lacksState;
    private final LogImage snapshotImage = new LogImage();
    private SnapshotStore.Snapshot imagedSnapshot;
    private Faults.Disk faults;
    private Faults.Snapshots snapshotFaults = Faults.Snapshots.NONE;
    private boolean full;
    private boolean hasBeenFull;
    private long currentTerm;
    private int votedFor = VoteStore.NOBODY;
    private long boots;
    private Optional<Storage.Committed> committed = Optional.empty();
    private SimLog openLog;

    public SimDisk(int nodeId, long clusterId, int maxCommandLength, long pendingLimit, Schedule schedule,
                   RandomGenerator random, Faults.Disk faults, Observer observer) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.maxCommandLength = maxCommandLength;
        this.pendingLimit = pendingLimit;
        this.schedule = schedule;
        this.random = random;
        this.faults = faults;
        this.observer = observer;
        this.storeId = random.nextLong();
        foundingStoreId = storeId;
        snapshots.keepFirst(() -> founding().firstIndex(), image::firstIndex);
    }

    private Storage.Founding founding() {
        return foundings.getOrDefault(storeId, Storage.Founding.UNKNOWN);
    }

    /** Sets the group's durability. Must be called before the disk is first opened. */
    public void format(Durability whenEntriesCount) {
        durability = whenEntriesCount;
    }

    boolean countsInMemory() {
        return durability == Durability.MEMORY_QUORUM;
    }

    /** Sets whether later processes recover unsafely, and continue with the longest surviving log. */
    public void recoverUnsafely(boolean told) {
        recoversUnsafely = told;
    }

    /** Sets whether its next processes are started with {@link RaftConfig#rebuild}. */
    void setRebuilds(boolean told) {
        rebuilds = told;
    }

    boolean rebuilds() {
        return rebuilds;
    }

    /** Adds to {@code config} what the operator has asked of this directory's next start. */
    RaftConfig startOptions(RaftConfig config) {
        return config.toBuilder().unsafeRecovery(recoversUnsafely).rebuild(rebuilds).build();
    }

    /** Sets a check that runs before each {@link VoteStore#demote}. */
    void beforeDemotion(Runnable check) {
        beforeDemotion = check;
    }

    Storage.Standing standing() {
        return standing;
    }

    /**
     * Opens the disk for a new process.
     *
     * @param wake called when a force of the log has ended or failed
     * @param hold called with the nanoseconds that the process spends waiting for a vote to be forced
     */
    Storage open(KillSwitch killSwitch, Runnable wake, LongConsumer hold) {
        return open(killSwitch, wake, hold, false);
    }

    /** Opens the disk as above, and with {@code holdsBatches} gives the process a {@link BatchingLog}. */
    Storage open(KillSwitch killSwitch, Runnable wake, LongConsumer hold, boolean holdsBatches) {
        if (damaged) {
            throw new LogCorruptException("a record of n" + nodeId + "'s log is damaged; replace the disk");
        }
        boots++;
        final long boot = (boots << 32) | (random.nextInt() & 0xFFFF_FFFFL);
        final SimLog log = new SimLog(this, schedule, random, killSwitch, wake);
        final VoteStore votes = new Votes(killSwitch, hold);
        final Storage.Identity identity = new Storage.Identity(clusterId, nodeId, storeId, standing, durability);
        openLog = log;
        return new Opened(identity, boot, votes, holdsBatches ? new BatchingLog(log) : log,
            new ProcessSnapshots(this, killSwitch), isFounding(), this);
    }

    /** Whether it is still the directory that was made to found the group. */
    boolean isFounding() {
        return storeId == foundingStoreId;
    }

    boolean isSecondFounding() {
        return secondFoundingStoreId == storeId;
    }

    private record Opened(Identity identity, long boot, VoteStore votes, RaftLog log, SnapshotStore snapshots,
                          boolean upgradesByItself, SimDisk disk)
        implements Storage {
        @Override
        public Optional<Committed> committed() {
            return disk.committed;
        }

        @Override
        public void keepCommitted(Committed entry) {
            disk.committed = Optional.of(entry);
        }

        @Override
        public boolean isSecondFounding() {
            return disk.isSecondFounding();
        }

        @Override
        public void markSecondFounding() {
            final LogEntry last = disk.image.last();
            if (disk.observer != Observer.NONE && last != null && last.configuration() != null) {
                throw new Violation("Who is out: n" + disk.nodeId + " holds a membership of the first founding, and"
                    + " is marked as a second one");
            }
            disk.secondFoundingStoreId = identity.storeId();
        }

        @Override
        public boolean isNamingKept() {
            return disk.namedStoreId == identity.storeId();
        }

        @Override
        public void keepNaming(boolean isCommitted) {
            disk.namedStoreId = isCommitted ? identity.storeId() : 0;
        }

        @Override
        public Set<Integer> founders() {
            return disk.founders.getOrDefault(identity.storeId(), Set.of());
        }

        @Override
        public void keepFounders(Set<Integer> ids) {
            disk.beforeFounders.run();
            disk.founders = Map.of(identity.storeId(), ids);
        }

        @Override
        public Optional<Founding> founding() {
            return Optional.of(disk.foundings.getOrDefault(identity.storeId(), Founding.UNKNOWN));
        }

        @Override
        public void keepFounding(Founding founding) {
            disk.foundings = Map.of(identity.storeId(), founding);
        }

        @Override
        public Optional<byte[]> past() {
            return Optional.of(disk.pasts.getOrDefault(identity.storeId(), new byte[0]));
        }

        @Override
        public void keepPast(byte[] record) {
            disk.pasts = Map.of(identity.storeId(), record);
        }

        @Override
        public int newestLevel() {
            return Levels.newest();
        }

        @Override
        public void close() {
            log.close();
        }
    }

    /** Opens the disk for a process that is never killed. */
    public Storage open() {
        return open(new KillSwitch(), () -> {}, ns -> {});
    }

    /** Returns the log of the running process, or null after that process has ended. */
    SimLog openLog() {
        return openLog;
    }

    /** Returns the snapshots on this disk, which outlive its processes. */
    public SimSnapshots snapshots() {
        return snapshots;
    }

    /** Returns the entry with this index and term, or a placeholder if the observer does not know it. */
    LogEntry entry(long index, long term) {
        final LogEntry known = observer.find(index, term);
        return known == null ? new LogEntry(index, term) : known;
    }

    /** Returns the storage of a state machine that keeps its state on disk. */
    SimState state() {
        return state;
    }

    /** Returns the newest snapshot, or the forced mark if that is newer. */
    private Optional<SnapshotStore.Snapshot> covering() {
        final Optional<SnapshotStore.Snapshot> file = snapshots.newest();
        return state.forced().filter(mark -> file.isEmpty() || mark.index() > file.get().index()).or(() -> file);
    }

    /** Returns the last entry of the snapshot or mark from which a process would start now, or null. */
    LogEntry origin() {
        final Optional<SnapshotStore.Snapshot> file = snapshots.newest();
        return state.newest().mark().filter(mark -> mark.index() > 0) // a mark of index 0 covers no entry
            .filter(mark -> file.isEmpty() || mark.index() >= file.get().index())
            .map(mark -> entry(mark.index(), mark.term())).or(() -> file.map(its -> entry(its.index(), its.term())))
            .orElse(null);
    }

    /** Returns the last index that a durable snapshot or a forced mark covers, or 0. */
    long coveredIndex() {
        return covering().map(SnapshotStore.Snapshot::index).orElse(0L);
    }

    /** Wipes the state on disk, and keeps the log. The process must be down. */
    void wipeState() {
        if (isVoter()) {
            lost = surviving().copy();
        }
        state.clear();
        lacksState = image.firstIndex() - 1 > coveredIndex();
    }

    /** Returns whether a durable snapshot or a forced mark covers the log's entries up to this index. */
    boolean standsFor(long index, LogImage log) {
        return covering().filter(snapshot -> snapshot.index() >= index
            && (snapshot.index() > log.lastIndex() || log.get(snapshot.index()).term() == snapshot.term()
                || snapshotImage().holds(log.get(index)))) // a received snapshot may conflict with later entries
            .isPresent();
    }

    /** Whether the entry and all before it would survive a crash at this moment. */
    @Override
    public boolean durablyHolds(LogEntry entry) {
        return (openLog == null ? image.holds(entry) : openLog.durablyHolds(entry)) || snapshotImage().holds(entry);
    }

    /** Returns the entries that the newest snapshot or forced mark covers. */
    private LogImage snapshotImage() {
        final SnapshotStore.Snapshot newest = covering().orElse(null);
        if (newest != imagedSnapshot) {
            imagedSnapshot = newest;
            if (newest == null) {
                snapshotImage.clear();
            } else {
                snapshotImage.resetTo(entry(newest.index(), newest.term()));
            }
        }
        return snapshotImage;
    }

    /** Returns the log that a process would recover from this disk now. */
    private LogImage surviving() {
        final LogEntry covered = snapshotImage().last();
        return covered == null || image.holds(covered) ? image : snapshotImage;
    }

    /** Returns whether the server may acknowledge the entry: it is durable, or in memory where that suffices. */
    @Override
    public boolean counts(LogEntry entry) {
        return durablyHolds(entry) || (countsInMemory() && openLog != null && openLog.countedInMemory().holds(entry));
    }

    @Override
    public boolean votesFor(LogEntry entry) {
        return ((isVoter() || recoversUnsafely) && counts(entry)) || lost.holds(entry);
    }

    /** Records a crash. Under {@code MEMORY_QUORUM} a voter may have lost acknowledged entries, so it must rebuild. */
    void endsUncleanly(LogImage memory) {
        if (countsInMemory() && isVoter()) {
            lost = memory.copy();
            standing = Storage.Standing.REBUILDING;
        }
    }

    /** Corrupts a log record, so that the next {@link #open} fails. The process must be down. */
    void damage() {
        damaged = true;
    }

    public boolean isVoter() {
        return standing == Storage.Standing.VOTER;
    }

    /** Returns whether the server is being rebuilt, and may vote again afterwards. */
    boolean awaitsReadmission() {
        return standing == Storage.Standing.REBUILDING || standing == Storage.Standing.VOTE_LOST;
    }

    boolean isDamaged() {
        return damaged || lacksState;
    }

    /** Replaces the disk by an empty one that follows without a vote. The process must be down. */
    void replace() {
        loseLog();
        loseVotes();
        standing = Storage.Standing.FOLLOWER;
    }

    /** Replaces the disk by an empty one that joins a running group. The process must be down. */
    public void join() {
        loseLog();
        loseVotes();
        standing = Storage.Standing.JOINING;
    }

    /**
     * Prepares the disk for a rebuild from the peers. The process must be down.
     *
     * @param withoutVotes whether the term, the vote and a state on disk are lost along with the log
     */
    void rebuild(boolean withoutVotes) {
        final boolean neverKnewVotes = standing == Storage.Standing.FOLLOWER || standing == Storage.Standing.VOTE_LOST;
        loseLog();
        foundings = Map.of(storeId, new Storage.Founding(founding().id(), 0, 0, 0));
        if (withoutVotes || neverKnewVotes) {
            loseVotes();
            standing = Storage.Standing.VOTE_LOST;
        } else if (standing != Storage.Standing.JOINING) { // a newcomer has made no promise that it could lose
            standing = Storage.Standing.REBUILDING;
        }
    }

    long storeId() {
        return storeId;
    }

    /** Returns an empty founder's disk for the same server, which no check watches. */
    SimDisk refounded(RandomGenerator itsRandom) {
        return unwatched(itsRandom, Observer.NONE);
    }

    /**
     * Returns a founder's disk as above, which has the first entry of an election. Founders get that far without the
     * others if they have heard empty directories under the others' ids. 1.7.0 has left such disks too.
     */
    SimDisk refoundedAndElected(RandomGenerator itsRandom) {
        final SimDisk other = refounded(itsRandom);
        other.image.append(new LogEntry(null, 1, RaftLog.NO_OP, new byte[0], 0));
        other.currentTerm = 1;
        return other;
    }

    private SimDisk unwatched(RandomGenerator itsRandom, Observer itsObserver) {
        final SimDisk other = new SimDisk(nodeId, clusterId, maxCommandLength, pendingLimit, schedule, itsRandom,
            Faults.none().disk(), itsObserver);
        other.durability = durability;
        return other;
    }

    /** Returns a disk that holds what this one has forced, and that no check watches. */
    SimDisk twin(RandomGenerator itsRandom) {
        final SimDisk other = unwatched(itsRandom, new Observer() {
            @Override
            public LogEntry find(long index, long term) {
                return observer.find(index, term);
            }
        });
        other.putBack(new Copy(image, currentTerm, votedFor, boots, standing));
        other.snapshots.copyFrom(snapshots);
        other.state.copyFrom(state);
        other.committed = committed;
        other.storeId = storeId;
        other.namedStoreId = namedStoreId;
        other.founders = founders;
        other.foundings = foundings;
        other.pasts = pasts;
        return other;
    }

    /** Holds the contents of a disk at one moment. */
    public record Copy(LogImage log, long currentTerm, int votedFor, long boots, Storage.Standing standing) {
    }

    /** Copies the forced contents. The disk must have no snapshots. */
    public Copy copy() {
        if (snapshots.newest().isPresent()) {
            throw new IllegalStateException("n" + nodeId + " has snapshots, which a copy leaves out");
        }
        return new Copy(image.copy(), currentTerm, votedFor, boots, standing);
    }

    /** Rolls the disk back to an earlier copy. The process must be down. */
    public void putBack(Copy copy) {
        loseLog();
        state.clear();
        final long first = copy.log().firstIndex();
        if (first > 1) {
            image.resetTo(copy.log().get(first - 1));
        }
        for (long index = first; index <= copy.log().lastIndex(); index++) {
            image.append(copy.log().get(index));
        }
        currentTerm = copy.currentTerm();
        votedFor = copy.votedFor();
        boots = copy.boots();
        standing = copy.standing();
    }

    private void loseLog() {
        committed = Optional.empty();
        pasts = Map.of();
        if (isVoter()) {
            lost = surviving().copy();
        }
        image.clear();
        snapshots.clear();
        damaged = false;
        lacksState = false;
    }

    /** Also clears a state on disk, since that belongs to the old storage id. */
    private void loseVotes() {
        state.clear();
        currentTerm = 0;
        votedFor = VoteStore.NOBODY;
        boots = 0;
        storeId = random.nextLong();
    }

    /** Crashes the process. Unforced operations are lost, except that a torn write keeps a prefix of them, or all. */
    public void crash() {
        final int unforced = openLog.unforced();
        final boolean torn = random.nextDouble() < faults.torn();
        openLog.crash(torn ? random.nextInt(unforced + 1) : 0);
        state.crash(random);
        snapshots.endsProcess();
        openLog = null;
    }

    /** Records that the process has closed its storage cleanly. */
    void closed() {
        snapshots.endsProcess();
        openLog = null;
    }

    /** Sets whether the disk is full, and so refuses entries and snapshots. */
    public void setFull(boolean full) {
        this.full = full;
        hasBeenFull |= full;
    }

    /** Makes every later force fail. */
    public void failForces() {
        faults = new Faults.Disk(faults.minForceNs(), faults.maxForceNs(), 0, 1, 0, 0, CERTAIN, 1, 0);
    }

    public void setFaults(Faults.Disk faults) {
        this.faults = faults;
    }

    void setSnapshotFaults(Faults.Snapshots faults) {
        snapshotFaults = faults;
    }

    Faults.Snapshots snapshotFaults() {
        return snapshotFaults;
    }

    boolean drawSnapshotFault(double chance) {
        return random.nextDouble() < chance;
    }

    /** Returns whether a force of the running process's log has failed. */
    boolean hasFailed() {
        return openLog != null && openLog.hasFailed();
    }

    /** Sets the duration of later forces of the log. Votes and snapshots are unaffected. */
    public void slowDownLog(long forceNs) {
        logForceNs = forceNs;
    }

    /** Sets the duration of later forces of a vote. */
    public void slowDownVotes(long forceNs) {
        voteForceNs = forceNs;
    }

    long drawLogForceTime() {
        return logForceNs > 0 ? logForceNs : drawForceTime();
    }

    long drawForceTime() {
        final long usual = random.nextLong(faults.minForceNs(), faults.maxForceNs() + 1);
        return random.nextDouble() < faults.stall() ? usual + random.nextLong(faults.maxStallNs()) : usual;
    }

    Faults.Disk faults() {
        return faults;
    }

    Observer observer() {
        return observer;
    }

    boolean isFull() {
        return full;
    }

    boolean hasBeenFull() {
        return hasBeenFull;
    }

    int nodeId() {
        return nodeId;
    }

    int maxCommandLength() {
        return maxCommandLength;
    }

    long pendingLimit() {
        return pendingLimit;
    }

    /** Returns the forced part of the log. */
    LogImage image() {
        return image;
    }

    long currentTerm() {
        return currentTerm;
    }

    int votedFor() {
        return votedFor;
    }

    /** Stores the term and vote for one process, and writes them straight through to the disk. */
    private final class Votes implements VoteStore {
        private final KillSwitch killSwitch;
        private final LongConsumer hold;
        private boolean failed;

        private Votes(KillSwitch killSwitch, LongConsumer hold) {
            this.killSwitch = killSwitch;
            this.hold = hold;
        }

        @Override
        public long currentTerm() {
            return currentTerm;
        }

        @Override
        public int votedFor() {
            return votedFor;
        }

        @Override
        public void demote(long bootCounter) {
            beforeDemotion.run();
            standing = Storage.Standing.VOTE_LOST;
            foundingStoreId = 0;
            boots = Math.max(boots, bootCounter);
        }

        @Override
        public void promote(long newTerm, int newVotedFor) {
            persist(newTerm, newVotedFor);
            standing = Storage.Standing.VOTER;
        }

        @Override
        public void persist(long newTerm, int newVotedFor) {
            killSwitch.onCall();
            if (failed) {
                throw new StorageException("a vote of n" + nodeId + " could not be forced before; replace the disk");
            }
            if (newTerm < currentTerm) {
                throw new IllegalArgumentException("term " + newTerm + " after " + currentTerm);
            }
            observer.onPersistVote(nodeId, currentTerm, votedFor, newTerm, newVotedFor);
            final boolean fails = random.nextDouble() < faults.failedVote();
            final boolean dies = random.nextDouble() < faults.fatalVote() && killSwitch.mayFire();
            if ((!fails && !dies) || random.nextBoolean()) {
                currentTerm = newTerm;
                votedFor = newVotedFor;
            }
            if (dies) {
                killSwitch.fire();
            }
            if (fails) {
                failed = true;
                throw new StorageException("vote of n" + nodeId + " could not be forced; replace the disk");
            }
            hold.accept(voteForceNs > 0 ? voteForceNs : drawForceTime());
        }
    }
}
