package io.balsa.kv.server.pubsub;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest.Sentinel;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.admin.SentinelCommands;
import io.balsa.kv.store.Users;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.agrona.LangUtil;

/**
 * Watches who leads, as long as this node has subscribers. It publishes the events of Sentinel at this node, and ends
 * the subscribers that this node can no longer serve.
 */
public final class LeaderWatch implements ReadCompletion {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Replica replica;
    private final SentinelCommands sentinel;
    private final Channels channels;
    private final Supplier<Users> users;
    private final long timeoutNs;
    private boolean running;
    /** When this node last had a leader. */
    private volatile long ledAtNs;
    private volatile boolean probing;

    /** Gives this node {@code timeoutNs} to find a leader before its subscribers have to try another node. */
    public LeaderWatch(Replica replica, SentinelCommands sentinel, Channels channels, Supplier<Users> users,
                       long timeoutNs) {
        this.replica = replica;
        this.sentinel = sentinel;
        this.channels = channels;
        this.users = users;
        this.timeoutNs = timeoutNs;
    }

    /** Makes sure that every change from now on is published. Called after a subscriber was added; may wait. */
    public void start() {
        final Optional<HostPort> leader = leader();
        synchronized (this) {
            if (!running) {
                Thread.ofVirtual().name("resp-leader-watch")
                    .start(ThreadGuard.resuming(() -> watch(leader), this::fail));
                running = true;
            }
        }
    }

    /** Lets the next subscriber start another thread, and leaves the report to the thread's handler. */
    private synchronized void fail(Throwable cause) {
        running = false;
        LangUtil.rethrowUnchecked(cause);
    }

    private synchronized boolean goesOn() {
        running = !channels.subscribers().isEmpty();
        return running;
    }

    private Optional<HostPort> leader() {
        return sentinel.leader(replica.leadership());
    }

    private void watch(Optional<HostPort> atStart) {
        Optional<HostPort> announced = atStart;
        Optional<HostPort> before = atStart;
        ledAtNs = System.nanoTime();
        while (goesOn()) {
            final Optional<HostPort> now = leader();
            if (sentinel.advertisedLeader(replica.leadership()).isPresent()) { // messages come by the log
                confirmLeader();
            }
            if (now.isPresent() && !now.equals(announced)) {
                channels.announce("+switch-master",
                    Sentinel.MASTER_NAME + words(announced.orElse(sentinel.self())) + words(now.get()));
                announced = now;
            }
            if (!now.equals(before)) { // node-redis looks for the master after these, and misses +switch-master
                channels.announce(now.isPresent() ? "-sdown" : "+sdown",
                    "master " + Sentinel.MASTER_NAME + words(announced.orElseThrow()));
                before = now;
            }
            if (System.nanoTime() - ledAtNs > timeoutNs) {
                channels.endReadersOfLog("this node has no leader");
            }
            channels.subscribers().forEach(subscriber -> subscriber.checkRights(users.get()));
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** A member that never campaigns goes on naming a leader that it no longer hears, so it has to ask. */
    private void confirmLeader() {
        final RaftStatus status = replica.status();
        final Membership members = status.members().membership();
        final boolean campaigns = status.voter() && !status.removed()
            && members.find(status.nodeId()).map(Membership.Member::votes).orElse(true);
        if (campaigns || replica.leadership().level() < Levels.MEMBERS) {
            ledAtNs = System.nanoTime();
        } else if (!probing) {
            probing = true;
            if (replica.offerRead(Reading.ANYWHERE, this) != RaftNode.ACCEPTED) {
                probing = false;
            }
        }
    }

    @Override
    public boolean readsOnlyImmutableState() {
        return true;
    }

    @Override
    public void onReadable(long readIndex) {
        ledAtNs = System.nanoTime();
        probing = false;
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        probing = false;
    }

    private static String words(HostPort address) {
        return " " + address.host() + " " + address.port();
    }
}
