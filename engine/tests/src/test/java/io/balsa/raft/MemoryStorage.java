package io.balsa.raft;

import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.internal.SimSnapshots;
import org.agrona.concurrent.UnsafeBuffer;

/** A directory that is only memory. */
final class MemoryStorage implements Storage, StartsEmpty {
    static final long CLUSTER = 77;

    final RingLog log;
    final Votes votes;
    final SimSnapshots snapshots;
    private final Identity identity;
    private final long boot;
    private final Set<Integer> founders;
    private final int newestLevel;
    private boolean upgradesByItself;
    private Optional<BooleanSupplier> lacksDescriptors = Optional.empty();
    volatile boolean closed;
    String groupName = DEFAULT_GROUP_NAME;
    /** What the last clean stop noted; a test gives it to the next run, or another one. */
    volatile Optional<Committed> committed = Optional.empty();

    MemoryStorage(int nodeId, RingLog log) {
        this(nodeId, log, 1);
    }

    MemoryStorage(int nodeId, RingLog log, long run) {
        this(nodeId, log, run, Durability.FORCED);
    }

    MemoryStorage(int nodeId, RingLog log, long run, Durability durability) {
        this(new Identity(CLUSTER, nodeId, 1_000 + nodeId, Standing.VOTER).with(durability), log, new Votes(),
            new SimSnapshots(), run, new TreeSet<>(), 1);
    }

    private MemoryStorage(Identity identity, RingLog log, Votes votes, SimSnapshots snapshots, long run,
                          Set<Integer> founders, int newestLevel) {
        this.log = log;
        this.votes = votes;
        this.snapshots = snapshots;
        this.boot = run << 32 | identity.nodeId();
        this.identity = identity;
        this.founders = founders;
        this.newestLevel = newestLevel;
        snapshots.keepFirst(() -> votes.founding.firstIndex(), log::firstIndex);
    }

    /** The same directory in the next run of the process. */
    MemoryStorage reopened() {
        return reopenedAtLevel(newestLevel);
    }

    /** As above, by a program that knows so much. */
    MemoryStorage reopenedAtLevel(int level) {
        final MemoryStorage next =
            new MemoryStorage(identity, log, votes, snapshots, (boot >> 32) + 1, founders, level);
        next.upgradesByItself = upgradesByItself;
        return next;
    }

    /** The same directory in another group. */
    MemoryStorage inCluster(long clusterId) {
        return new MemoryStorage(new Identity(clusterId, identity.nodeId(), identity.storeId(), Standing.VOTER), log,
            votes, snapshots, boot >> 32, founders, newestLevel);
    }

    /** The same directory with another standing. */
    MemoryStorage reopenedAs(Standing standing) {
        return new MemoryStorage(identity.with(standing), log, votes, snapshots, (boot >> 32) + 1, founders,
            newestLevel);
    }

    /** The same directory, as if today's version had formatted it for a founder. */
    MemoryStorage foundedToday() {
        final MemoryStorage next = reopenedAtLevel(Levels.newest());
        next.upgradesByItself = true;
        return next;
    }

    /** A new founder's directory in its place, after an election that waited for nobody, as in version 1.7.0. */
    MemoryStorage refoundedInTerm(long term) {
        final MemoryStorage next = wipedAs(Standing.VOTER).foundedToday();
        next.votes.persist(term, identity.nodeId());
        next.log.append(1, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
        next.log.endBatch();
        return next;
    }

    @Override
    public boolean upgradesByItself() {
        return upgradesByItself;
    }

    @Override
    public boolean isSecondFounding() {
        return votes.isOfSecondFounding;
    }

    @Override
    public void markSecondFounding() {
        openFile();
        votes.isOfSecondFounding = true;
    }

    @Override
    public boolean isNamingKept() {
        return votes.isNamingKept;
    }

    @Override
    public void keepNaming(boolean isCommitted) {
        votes.isNamingKept = isCommitted;
    }

    /** The same directory, in a group whose entries count so. */
    MemoryStorage with(Durability durability) {
        final MemoryStorage next = new MemoryStorage(identity.with(durability), log, votes, snapshots, boot >> 32,
            founders, newestLevel);
        next.upgradesByItself = upgradesByItself;
        return next;
    }

    /** The same directory after a rebuild that kept only its store id, its votes and its flags. */
    MemoryStorage emptied() {
        return new MemoryStorage(identity.with(Standing.REBUILDING), new RingLog(log), votes, new SimSnapshots(),
            (boot >> 32) + 1, founders, newestLevel);
    }

    /** An empty directory in its place, that of a server which asks to join. */
    MemoryStorage wiped() {
        return wipedAs(Standing.JOINING);
    }

    MemoryStorage wipedAs(Standing standing) {
        final Identity newcomer = new Identity(CLUSTER, identity.nodeId(), identity.storeId() + 1_000, standing);
        return new MemoryStorage(newcomer, new RingLog(log), new Votes(), new SimSnapshots(), 1, new TreeSet<>(),
            newestLevel);
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public String groupName() {
        return groupName;
    }

    @Override
    public long boot() {
        return boot;
    }

    @Override
    public VoteStore votes() {
        return votes;
    }

    @Override
    public RaftLog log() {
        return log;
    }

    @Override
    public SnapshotStore snapshots() {
        return lacksDescriptors.isEmpty() ? snapshots : (SnapshotStore) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("open")) {
                    openFile();
                }
                return method.invoke(snapshots, arguments);
            });
    }

    /** Makes the opens of snapshots and marks fail whenever {@code isShort} holds. */
    MemoryStorage lackingDescriptorsWhile(BooleanSupplier isShort) {
        lacksDescriptors = Optional.of(isShort);
        return this;
    }

    private void openFile() {
        if (lacksDescriptors.filter(BooleanSupplier::getAsBoolean).isPresent()) {
            throw noDescriptor();
        }
    }

    static StorageException noDescriptor() {
        return new StorageException("planted", new FileSystemException("file", null, "Too many open files"));
    }

    @Override
    public int newestLevel() {
        return newestLevel;
    }

    @Override
    public void requireFounders(Set<Integer> ids) {
        if (founders.isEmpty()) {
            founders.addAll(ids);
        } else if (!founders.equals(ids)) {
            throw new RaftException("made for the members " + founders + ", not for " + ids);
        }
    }

    /** Makes this a directory whose group stores no first state, as one that an earlier release has founded. */
    MemoryStorage withoutFirstState() {
        votes.storesNoFirstState = true;
        return this;
    }

    @Override
    public boolean startsEmpty() {
        return votes.storesNoFirstState;
    }

    @Override
    public Optional<Founding> founding() {
        return Optional.of(votes.founding);
    }

    @Override
    public void keepFounding(Founding founding) {
        votes.founding = founding;
    }

    /** Makes this directory keep the record of its member's past, from now on. */
    MemoryStorage keepingPast() {
        votes.past = votes.past.or(() -> Optional.of(new byte[0]));
        return this;
    }

    @Override
    public Optional<byte[]> past() {
        return votes.past;
    }

    @Override
    public void keepPast(byte[] record) {
        votes.past = Optional.of(record);
        votes.pastWrites++;
    }

    @Override
    public Optional<Committed> committed() {
        return committed;
    }

    @Override
    public void keepCommitted(Committed entry) {
        committed = Optional.of(entry);
    }

    @Override
    public void close() {
        log.close();
        closed = true;
    }

    /** Term and vote; a test may hold the force back, or let it fail. */
    static final class Votes implements VoteStore {
        final CountDownLatch asked = new CountDownLatch(1);
        private long term;
        private int votedFor = NOBODY;
        volatile CountDownLatch heldBack = new CountDownLatch(0);
        volatile Error failure;
        volatile long demotedFrom;
        private boolean storesNoFirstState;
        private volatile Founding founding = Founding.UNKNOWN;
        volatile Optional<byte[]> past = Optional.empty();
        int pastWrites;
        private boolean isOfSecondFounding;
        private boolean isNamingKept;

        @Override
        public synchronized long currentTerm() {
            return term;
        }

        @Override
        public synchronized int votedFor() {
            return votedFor;
        }

        @Override
        public void persist(long currentTerm, int candidateId) {
            asked.countDown();
            try {
                heldBack.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (failure != null) {
                throw failure;
            }
            synchronized (this) {
                term = currentTerm;
                votedFor = candidateId;
            }
        }

        @Override
        public void demote(long bootCounter) {
            demotedFrom = bootCounter;
        }

        @Override
        public void promote(long currentTerm, int candidateId) {
            persist(currentTerm, candidateId);
        }
    }
}
