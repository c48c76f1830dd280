package io.balsa.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

import io.balsa.raft.internal.HostRunner;
import io.balsa.raft.spi.GroupId;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the members of many groups over one transport and a few threads. It is the engine's part of {@code BalsaHost},
 * and no API. Any thread.
 *
 * @hidden
 */
@NullMarked
@SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on a type
public final class RaftHost {
    private final HostRunner runner;

    private RaftHost(HostRunner runner) {
        this.runner = runner;
    }

    /**
     * Starts a host without members. It closes the transport with itself, also when this fails.
     *
     * @param peers        the other hosts that the transport knows
     * @param addressCheck returns an address as the transport spells it, or throws what its {@code locate} would
     */
    public static RaftHost open(int id, Collection<Integer> peers, Transport transport,
                                UnaryOperator<String> addressCheck) {
        try {
            final HostRunner runner =
                new HostRunner(id, peers, transport, addressCheck, GuardedLogger.of(RaftNode.class));
            runner.start();
            return new RaftHost(runner);
        } catch (RuntimeException | Error e) {
            transport.close();
            throw e;
        }
    }

    /** Names another host, so that it stays known without a group. */
    public void addHost(int id, String address) {
        runner.hosts().add(id, address);
    }

    /** Gives a known host another address. */
    public void moveHost(int id, String address) {
        runner.hosts().move(id, address);
    }

    /** Takes a host from the named ones. */
    public void retireHost(int id) {
        runner.hosts().retire(id);
    }

    /** Returns the addresses of the other hosts that the program has named, in a new map. */
    public SortedMap<Integer, String> namedHosts() {
        return runner.hosts().named();
    }

    /** Returns the addresses of the named hosts and of those that groups have introduced, in a new map. */
    public SortedMap<Integer, String> knownHosts() {
        return runner.hosts().known();
    }

    /** Returns the named hosts that are heard now. */
    public Set<Integer> heardHosts() {
        return runner.hosts().heard();
    }

    /** Makes a snapshot due after {@code minBytes} of log or the last one's length, whichever is larger. */
    public static void setDefaultSnapshotDistance(RaftConfig.Builder raft, long minBytes) {
        raft.snapshotEveryBytes(minBytes);
        raft.followsSnapshotLength = true;
    }

    /** Returns whether {@link #setDefaultSnapshotDistance} still holds, since the program has set no distance. */
    public static boolean followsSnapshotLength(RaftConfig.Builder raft) {
        return raft.followsSnapshotLength;
    }

    /** Returns the pool on which the logs write and force. */
    public Executor forces() {
        return runner.pools().forces;
    }

    /** Returns the pool on which the logs prepare segments and check their files. */
    public Executor chores() {
        return runner.pools().chores;
    }

    /** Throws what {@link #start} would if this name or cluster id runs here already, or the host has ended. */
    public void requirePlaceFor(String group, long clusterId) {
        runner.requirePlaceFor(group, clusterId);
    }

    /**
     * Starts a member. It closes the storage with itself, also when this fails.
     *
     * @param storage   its log must report progress: see {@link io.balsa.raft.spi.RaftLog#onProgress}
     * @param addresses of the members, for those whose hosts are unknown here
     */
    public <R> RaftNode<R> start(RaftConfig config, Storage storage, Map<Integer, String> addresses,
                                 StateMachine<R> stateMachine) {
        return start(config, false, storage, addresses, stateMachine);
    }

    /** Starts a member, with the answer of {@link #followsSnapshotLength} for the builder of {@code config}. */
    public <R> RaftNode<R> start(RaftConfig config, boolean followsSnapshotLength, Storage storage,
                                 Map<Integer, String> addresses, StateMachine<R> stateMachine) {
        return Threads.uninterrupted(() -> {
            try {
                return new RaftNode<>(runner.add(config, followsSnapshotLength, storage, addresses, stateMachine));
            } catch (Throwable e) {
                storage.close();
                throw e;
            }
        });
    }

    /** Ends the member of this generation or an earlier one. Throws unless its files are closed afterwards. */
    public void endForDeletion(GroupId id) {
        runner.endForDeletion(id);
    }

    /** Notes that this generation and all earlier ones are deleted, for other hosts and for clients. */
    public void addDeleted(GroupId id) {
        runner.addDeleted(id);
    }

    /** Stops all members as {@link RaftNode#stop} does, side by side, and then the host. Idempotent. */
    public void stop(Duration timeout) {
        runner.stop(timeout);
    }
}
