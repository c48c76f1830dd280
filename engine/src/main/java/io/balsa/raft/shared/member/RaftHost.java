package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.HostRunner;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the members of many groups over one transport and a few threads. It is the engine's part of {@code BalsaHost},
 * and not for applications. Any thread may call it.
 */
@NullMarked
public final class RaftHost {
    private final HostRunner runner;

    private RaftHost(HostRunner runner) {
        this.runner = runner;
    }

    /**
     * Starts a host without members. The host closes {@code transport} when it stops or fails to start.
     *
     * @param peers the other hosts that the transport knows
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

    /**
     * Registers another host, so that it stays known even while no group has a member there. A host that only a group
     * has introduced gets {@code address}, and a retirement is undone. Throws {@code IllegalArgumentException} if the
     * host is registered at another address.
     */
    public void addHost(int id, String address) {
        runner.hosts().add(id, address);
    }

    /**
     * Gives a known host another address, even while its old one answers. Throws {@code IllegalArgumentException} if
     * the host is unknown or the address is malformed.
     */
    public void moveHost(int id, String address) {
        runner.hosts().move(id, address);
    }

    /** Unregisters a host. Groups that have a member there keep it. An unknown id has no effect. */
    public void retireHost(int id) {
        runner.hosts().retire(id);
    }

    /** Returns the addresses of the other hosts that the program has registered, in a new map. */
    public SortedMap<Integer, String> namedHosts() {
        return runner.hosts().named();
    }

    /**
     * Returns the addresses of the registered hosts and of those that groups have introduced, in a new map. Retired
     * hosts are left out.
     */
    public SortedMap<Integer, String> knownHosts() {
        return runner.hosts().known();
    }

    /**
     * Returns whether a group with these stored addresses may be a copy, and so must use none of them. The host
     * remembers what they show for the groups that open later.
     */
    public boolean isJointMove(int selfId, String ownAddress, Map<Integer, String> stored) {
        return runner.hosts().isJointMove(selfId, ownAddress, stored);
    }

    /** Returns the ids of the registered hosts from which messages currently arrive. */
    public Set<Integer> heardHosts() {
        return runner.hosts().heard();
    }

    /**
     * Configures {@code raft} to take a snapshot after {@code minBytes} of log, or after as many bytes as the last
     * snapshot has, whichever is more. The built configuration holds only {@code minBytes}, so pass the result of
     * {@code followsSnapshotLength} to {@code start}.
     */
    public static void setDefaultSnapshotDistance(RaftConfig.Builder raft, long minBytes) {
        raft.snapshotEveryBytes(minBytes);
        Facades.FOLLOWS_SNAPSHOT_LENGTH.set(raft, true);
    }

    /**
     * Returns whether {@code setDefaultSnapshotDistance} was called on {@code raft}, and {@code snapshotEveryBytes} has
     * not been set since.
     */
    public static boolean followsSnapshotLength(RaftConfig.Builder raft) {
        return (boolean) Facades.FOLLOWS_SNAPSHOT_LENGTH.get(raft);
    }

    /** Returns the thread pool on which the members' logs write and fsync. */
    public Executor forces() {
        return runner.pools().forces;
    }

    /** Returns the pool on which the logs prepare segments and check their files. */
    public Executor chores() {
        return runner.pools().chores;
    }

    /**
     * Checks that the group could start here. It throws as {@link #start} would if {@code group} or {@code clusterId}
     * is in use on this host, or the host has stopped.
     */
    public void requirePlaceFor(String group, long clusterId) {
        runner.requirePlaceFor(group, clusterId);
    }

    /**
     * Starts a member. The member closes {@code storage} when it stops or fails to start. Its distance between
     * snapshots is fixed, even after {@code setDefaultSnapshotDistance}.
     *
     * @param storage its log must report progress: see {@link io.balsa.raft.spi.RaftLog#onProgress}
     * @param addresses the members' addresses by id, which are used for members whose hosts are unknown here
     */
    public <R> RaftNode<R> start(RaftConfig config, Storage storage, Map<Integer, String> addresses,
                                 StateMachine<R> stateMachine) {
        return start(config, false, storage, addresses, stateMachine);
    }

    /**
     * Starts a member as the other {@code start} does, optionally with a growing distance between snapshots. If
     * {@code followsSnapshotLength} is true, the log between two snapshots is at least as long as the earlier snapshot.
     */
    public <R> RaftNode<R> start(RaftConfig config, boolean followsSnapshotLength, Storage storage,
                                 Map<Integer, String> addresses, StateMachine<R> stateMachine) {
        return Threads.uninterrupted(() -> {
            try {
                return Facades.newNode(
                    runner.add(config, followsSnapshotLength, storage, addresses, stateMachine), null);
            } catch (Throwable e) {
                storage.close();
                throw e;
            }
        });
    }

    /**
     * Closes the group's member, if one runs here with the generation of {@code id} or an earlier one, and waits until
     * its files are closed. Deletes no file. Throws if the host is closed, if the caller would wait for itself, or if
     * the member does not end in time.
     */
    public void endForDeletion(GroupId id) {
        runner.endForDeletion(id);
    }

    /**
     * Records that the generation of {@code id} and all earlier ones are deleted, so that other hosts and clients can
     * be told. The record is kept in memory only.
     */
    public void addDeleted(GroupId id) {
        runner.addDeleted(id);
    }

    /**
     * Stops all members in parallel, as {@link RaftNode#stop} does, and then the host. The call is idempotent. It
     * blocks until the host has stopped, except on a thread that runs this host's members. Only the first call's
     * {@code timeout} counts, and closing may take longer than that.
     */
    public void stop(Duration timeout) {
        runner.stop(timeout);
    }
}
