package io.balsa.kv.server.access;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.pipeline.Pipeline;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.server.pipeline.SessionPool;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.UsersChange;

/** Reads and changes the users by way of the leader. For threads that may wait. */
public final class ReplicatedUsers {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SHORT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final KvStateMachine machine;
    private final Router router;
    private final ReentrantLock refreshing = new ReentrantLock(true);
    private final AtomicLong refreshes = new AtomicLong();
    /** The newest version that a leader has named and that this node did not reach in time. */
    private final AtomicLong missedVersion = new AtomicLong();

    public ReplicatedUsers(KvStateMachine machine, Router router) {
        this.machine = machine;
        this.router = router;
    }

    /**
     * Catches up if a leader answers soon. Without a leader the users known last decide, provided that they were
     * confirmed once since the start: before that, the log may hold changes that are not applied yet. Users that
     * a leader has shown to be outdated never decide.
     *
     * <p>Callers share a question that begins after they came, so a flood of logins takes one connection.
     *
     * @return whether this node's users may decide
     */
    public boolean refresh() {
        final long before = refreshes.get();
        refreshing.lock();
        try {
            if (refreshes.compareAndSet(before, before + 1)) {
                catchUp(System.nanoTime() + (router.usersAreConfirmed() ? SHORT_TIMEOUT_NS : TIMEOUT_NS));
            }
        } finally {
            refreshing.unlock();
        }
        return router.usersAreConfirmed() && await(missedVersion.get(), System.nanoTime() + TIMEOUT_NS);
    }

    /** Waits until this node has every change of users that was acknowledged before; false when time is up. */
    public boolean catchUp(long deadlineNs) {
        final KvReply reply = ask(Slot.of(new Call.UsersVersion()), Caller.ANONYMOUS, deadlineNs);
        final boolean caughtUp = reply instanceof KvReply.Int version && await(version.value(), deadlineNs);
        if (caughtUp) {
            router.setUsersConfirmed(true);
        }
        return caughtUp;
    }

    /** Returns OK or a failure; empty when another change came first and this one certainly had no effect. */
    Optional<KvReply> change(UsersChange change, long deadlineNs) {
        final Slot slot = Slot.of(new Call.ChangeUsers(change));
        final KvReply reply = ask(slot, Caller.KEY_HOLDER, deadlineNs);
        if (!(reply instanceof KvReply.Int done)) {
            return Optional.of(reply);
        }
        if (done.value() == 1) {
            await(change.version() + 1, deadlineNs); // the next request of this connection is to see it
            return Optional.of(KvReply.Ok.OK);
        }
        return slot.unknown ? Optional.of(new KvReply.Failure(KvReply.Code.UNKNOWN,
            "it may have been executed before another change; look at ACL LIST")) : Optional.empty();
    }

    private boolean await(long version, long deadlineNs) {
        while (machine.users().version() < version) {
            if (System.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted()) {
                missedVersion.accumulateAndGet(version, Math::max);
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return true;
    }

    /** Brings one call that needs no session to the leader, and returns its answer. */
    public KvReply ask(Slot slot, Caller caller, long deadlineNs) {
        return new Pipeline(router, new SessionPool(0), deadlineNs - System.nanoTime()).ask(slot, caller);
    }
}
