package io.balsa.raft.internal;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.balsa.raft.Leadership;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.host.GroupTransport;
import io.balsa.raft.internal.host.HostLoop;
import io.balsa.raft.internal.host.HostedMember;
import io.balsa.raft.internal.host.Visits;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.StalledDisks;
import io.balsa.raft.internal.thread.HostPools;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.internal.thread.PoolShare;
import io.balsa.raft.internal.thread.SideTask;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs one member on the pooled threads of a {@link HostRunner}, one duty cycle in each visit. */
@NullMarked
final class PooledNodeRunner<R extends @Nullable Object> extends NodeRunner<R> implements HostedMember {
    private static final long POLL_NS = 5_000_000;
    /** Caps the time charged for a visit outside user code, since such a visit has mostly waited for a core. */
    private static final long MAX_ENGINE_VISIT_NS = 5_000_000;

    final GroupId id;

    private final Host host;
    private final Visits visits;
    private final GroupTransport transport;
    private final HostedCycle hostedCycle;
    private final PoolShare futures;
    private final Runnable guardedVisit = ThreadGuard.ending(this::runVisit, this::endInVisit);
    /** How long one call of the state machine may last before the watcher ends its visit. */
    private final long takeOverNs;
    /** This lock prevents an interrupt from reaching a thread that has moved on to another member. */
    private final Object interrupts = new Object();
    /** Is the thread that runs the current visit, or null between visits. */
    private volatile @Nullable NodeThread visitor;
    /** Is the thread that is still in a slow call of the state machine after {@link #takeFromSlowCall}, or null. */
    private volatile @Nullable NodeThread caller;
    private volatile Members members;
    private volatile @Nullable Throwable failure;
    /** Is true once the watcher has found the current visit in user code. */
    private volatile boolean wasInUserCode;
    // These three belong to the watcher.
    private long watchedCall;
    private long watchedSinceNs;
    private int watchedPolls;

    /** Holds the parts that all members of a host share. */
    record Host(HostLoop<PooledNodeRunner<?>> loop, HostPools pools, LongSupplier clock, System.Logger logger,
                StalledDisks disks, Runnable onMemberEnd) {
    }

    PooledNodeRunner(Host host, RaftConfig config, Storage storage, Visits visits, GroupTransport transport,
                     StateMachine<R> stateMachine) {
        super(config, storage, storage.votes(), transport, stateMachine,
            Resources.onHost(Runtime.getRuntime().maxMemory(), host.pools.alarm), Optional.of(host.pools.futures),
            Optional.of(host.disks), host.logger, System::nanoTime);
        this.host = host;
        id = new GroupId(storage.groupName(), storage.generation(), storage.identity().clusterId());
        this.visits = visits;
        this.transport = transport;
        hostedCycle = new HostedCycle(parts, cycle, host.loop, visits);
        futures = new PoolShare(host.pools.futures);
        takeOverNs = config.heartbeatInterval().toNanos() / 2;
        members = parts.newestMembers();
        parts.loopOwner.watch();
        storage.log().onProgress(visits::wake);
    }

    /**
     * Returns whether the visit that has begun should run on another thread than the host's loop: the member may force
     * a vote, is closing, or is slow and can call its state machine. Clears the transport's note of election frames.
     * Only the loop calls it.
     *
     * <p>Forcing a vote on the loop would move the loop to another thread, and all groups would wait until its next
     * thread is scheduled. With busy cores, those waits would add up to further elections.
     */
    boolean needsOwnThread() {
        return transport.takeElectionNews() || !running
            || (visits.isSlow() && (!parts.loopOwner.isAway() || parts.loopOwner.isBack()));
    }

    /** Returns whether the visit under way is in the state machine or a completion. Any thread may call it. */
    boolean isInUserCode() {
        final NodeThread thread = visitor;
        return thread != null && thread.isInUserCode();
    }

    /** Runs one duty cycle, or shuts the member down if it was closed or has failed. Throws nothing. */
    void visit() {
        guardedVisit.run();
    }

    private void runVisit() {
        final NodeThread self = NodeThread.current();
        visitor = self;
        if (!running || !runCycle(self)) {
            endInVisit(failure);
        }
    }

    /** The visit stays under way for good, so that no other begins. */
    private void endInVisit(@Nullable Throwable thrown) {
        try {
            NodeThread.leaveSharedLoop();
        } catch (OutOfMemoryError e) {
            // The watcher passes the loop on.
        }
        end(thrown);
        leave();
    }

    /**
     * Runs one duty cycle. Returns false if the member was closed meanwhile, and the caller must shut it down.
     * Otherwise the visit is over, perhaps because the watcher has ended it during a slow call.
     */
    private boolean runCycle(@Nullable NodeThread self) {
        final long begunNs = host.clock.getAsLong();
        final boolean mayCall = !parts.loopOwner.isAway();
        if (!hostedCycle.run(begunNs, nowNs())) {
            synchronized (interrupts) {
                if (caller == self) {
                    caller = null;
                }
            }
            wake(); // the result of the call is ready
            return true;
        }
        if (!running) {
            return false;
        }
        answerStatus();
        if (members != parts.newestMembers()) {
            members = parts.newestMembers();
        }
        if (mayCall) { // other visits say nothing of the state machine's speed
            final long tookNs = host.clock.getAsLong() - begunNs;
            visits.took(wasInUserCode ? tookNs : Math.min(tookNs, MAX_ENGINE_VISIT_NS));
        }
        if (wasInUserCode) {
            wasInUserCode = false;
        }
        leave();
        hostedCycle.endVisit();
        return true;
    }

    /** Clears {@code visitor}, so that this member's interrupts no longer reach the calling thread. */
    private void leave() {
        synchronized (interrupts) {
            visitor = null;
        }
    }

    /**
     * Ends a visit that has been in one call of the state machine for half a heartbeat interval, so that later visits
     * send heartbeats while the call goes on. Returns whether it ended the visit. Only the watcher calls it.
     */
    boolean takeFromSlowCall(long nowNs) {
        if (isInUserCode()) {
            wasInUserCode = true;
        }
        final long call = visitor == null ? LoopOwner.FREE : parts.loopOwner.call();
        if (call == LoopOwner.FREE || call != watchedCall) {
            watchedCall = call;
            watchedSinceNs = nowNs;
            watchedPolls = 0;
            return false;
        }
        synchronized (interrupts) {
            // One poll proves nothing: the whole process may have been paused since the last.
            if (++watchedPolls < 2 || nowNs - watchedSinceNs < takeOverNs || !parts.loopOwner.take(call)) {
                return false;
            }
            caller = visitor;
            visitor = null;
        }
        visits.took(nowNs - watchedSinceNs);
        visits.end(nowNs, 0);
        return true;
    }

    /** Logs the member's pending warnings. Only the watcher calls it. */
    void logWarnings() {
        warnings.logPending();
        warnings.logMismatch(transport.mismatch());
        final NodeThread thread = visitor;
        pollDisk(thread);
        warnings.pollCompletions(thread != null && watchedCall == LoopOwner.FREE && thread.isInUserCode(), thread);
    }

    /**
     * Makes the member stop at its next visit, with the host's failure as the reason. A member that is stopping already
     * is only woken.
     */
    void fail(Throwable ofHost) {
        if (running) {
            failure = ofHost;
            running = false;
        }
        wake();
    }

    @Override
    public Visits visits() {
        return visits;
    }

    @Override
    public GroupTransport transport() {
        return transport;
    }

    @Override
    public Leadership leadership() {
        return parts.leadership.get();
    }

    /** Returns the newest configuration as of the last cycle, which may be uncommitted. */
    @Override
    public Membership membership() {
        return members.membership();
    }

    /**
     * Asks for a leadership transfer to {@code to}. While an earlier request waits, it asks nothing and answers
     * {@code HandOvers.PENDING} at once.
     */
    @Override
    public CompletableFuture<Optional<String>> handOver(int to) {
        if (parts.handOvers.areWaitedFor()) { // a member that stands still takes none
            return CompletableFuture.completedFuture(HandOvers.PENDING);
        }
        final HandOvers.Request request = parts.handOvers.offer(to);
        wake();
        return request.outcome();
    }

    @Override
    public boolean hasStalledDisk() {
        return parts.hasStalledDisk;
    }

    @Override
    public void wake() {
        visits.wake();
    }

    @Override
    public Executor futures() {
        return futures;
    }

    @Override
    public Optional<String> hostedGroup() {
        return Optional.of(parts.storage.groupName());
    }

    @Override
    public GroupFate fate() {
        return host.loop.groupIds().fateOf(id);
    }

    /**
     * Closes the member. Unlike the inherited method, it also waits when the state machine or a completion of another
     * group calls it; the host's loop then continues on another thread.
     */
    @Override
    public void close(long timeoutNs) {
        super.close(timeoutNs);
        if (isCalledByOtherGroup()) {
            NodeThread.leaveSharedLoop();
            final long deadlineNs = System.nanoTime() + timeoutNs;
            while (!hasLeftHost() && System.nanoTime() - deadlineNs < 0) {
                awaitThreads();
            }
        }
    }

    /** Returns whether the calling thread runs another member of this host. */
    boolean isCalledByOtherGroup() {
        return !mayWait() && host.loop.members().stream()
            .anyMatch(other -> !other.equals(this) && other.threads().contains(NodeThread.current()));
    }

    /** Returns whether the host has removed this member, so that its files are closed and its group's name is free. */
    boolean hasLeftHost() {
        return !host.loop.members().contains(this);
    }

    @Override
    Executor offLoop() {
        return host.pools.snapshots;
    }

    /** Returns the host's pools, so all members of a host have the same owner. */
    @Override
    Object threadOwner() {
        return host.pools;
    }

    /** Returns true on any thread that runs this host's members. */
    @Override
    boolean holdsUpLoop() {
        return !mayWait();
    }

    @Override
    void startBeside(SideTask answers) {
        host.pools.loops.execute(answers);
    }

    @Override
    void awaitBeside(SideTask answers) {
        answers.finish(ANSWERS_NS);
    }

    @Override
    void beforeStorageCloses() {
        // the visits force the votes themselves
    }

    @Override
    void afterEnd() {
        host.loop.remove(this);
        hostedCycle.close();
        host.onMemberEnd.run();
    }

    @Override
    boolean awaitThreads() {
        if (!ended || !threads().isEmpty()) {
            Threads.pause(POLL_NS);
        }
        return ended && threads().stream().allMatch(NodeThread::isExiting);
    }

    @Override
    List<NodeThread> threads() {
        return Stream.of(visitor, caller).filter(Objects::nonNull).toList();
    }

    @Override
    void interrupt() {
        synchronized (interrupts) {
            threads().forEach(NodeThread::interrupt);
        }
    }

    @Override
    void awaitFutures(long timeoutNs) {
        futures.await(timeoutNs);
    }
}
