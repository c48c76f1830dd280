package io.balsa.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;

/**
 * Runs a whole group in this JVM for a test, with real logs and UDP on loopback. One thread at a time may call it; the
 * members themselves take calls from any.
 *
 * <pre>{@code LocalGroup.start(3, dir, member -> TypedNode.start(member, new Tally()))}</pre>
 *
 * @param <M> what runs on each member: a {@link RaftNode}, or a service around one
 */
public final class LocalGroup<M extends AutoCloseable> implements AutoCloseable {
    private final Map<Integer, String> addresses;
    private final Path dir;
    private final Starter<M> starter;
    /** Holds what the starter returned for each running member. */
    private final Map<Integer, M> members = new TreeMap<>();
    private final Map<Integer, RaftNode<?>> nodes = new TreeMap<>();

    /** Starts one member with a new, empty state machine. */
    @FunctionalInterface
    public interface Starter<M> {
        /** Calls {@link BalsaNode#start} on {@code member}, whose options it may change first. */
        M start(BalsaNode member) throws IOException;
    }

    private LocalGroup(int size, Path dir, Starter<M> starter) {
        addresses = LoopbackPorts.addresses(size);
        this.dir = dir;
        this.starter = starter;
    }

    /**
     * Starts members 0 to {@code size - 1} and waits for their leader. A start that fails closes them all.
     *
     * @param dir gets a directory for each member; a group of the same size that ran there continues
     */
    public static <M extends AutoCloseable> LocalGroup<M> start(int size, Path dir, Starter<M> starter) {
        if (size < 1 || size > Membership.MOST_MEMBERS) {
            throw new IllegalArgumentException("size: 1 to " + Membership.MOST_MEMBERS + " members, not " + size);
        }
        final LocalGroup<M> group = new LocalGroup<>(size, dir, starter);
        try {
            IntStream.range(0, size).forEach(group::restart);
            group.leaderId();
            return group;
        } catch (RuntimeException | Error e) {
            try (group) {
                throw e;
            }
        }
    }

    /** Returns the running member {@code id}, or throws {@link IllegalStateException} if it is stopped. */
    public M member(int id) {
        final M member = members.get(requireKnown(id));
        if (member == null) {
            throw new IllegalStateException("member " + id + " is stopped; restart it first");
        }
        return member;
    }

    /**
     * Waits until all running members follow one leader, and returns its id. It also waits until a new group has left
     * its first {@linkplain io.balsa.raft.spi.Levels level}. Removed members need not follow.
     *
     * @throws RaftException after a minute or an interrupt, or when a member has stopped by itself
     */
    public int leaderId() {
        return Elections.awaitLeader(nodes.values());
    }

    /** Waits for a leader as {@link #leaderId} does, and returns that member. */
    public M leader() {
        return member(leaderId());
    }

    /**
     * Closes a member, if it runs, and keeps its directory. It closes what the starter returned, and then the Raft
     * node.
     *
     * @throws RaftException when closing fails; the member counts as stopped all the same
     */
    public void stop(int id) {
        final RaftNode<?> node = nodes.remove(requireKnown(id));
        final M member = members.remove(id);
        try (node) {
            if (member != null) {
                member.close();
            }
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new RaftException("member " + id + " could not be closed: " + Causes.of(e), e);
        }
    }

    /**
     * Starts a member on its directory, after closing it if it runs. It waits for no leader. The starter gets a builder
     * with {@code bootstrap(true)}, so an empty directory becomes a founding voter's.
     *
     * @throws IllegalArgumentException when {@code id} is unknown, or the starter did not start that builder
     */
    public void restart(int id) {
        stop(id);
        try {
            members.put(id, starter.start(BalsaNode.of(id, addresses, dir.resolve("node" + id)).cluster("local")
                .bootstrap(true).afterStart(node -> nodes.put(id, node))));
        } catch (IOException e) {
            throw new UncheckedIOException("member " + id + " could not be started", e);
        }
        if (!nodes.containsKey(id)) {
            throw new IllegalArgumentException("starter: it must call start on the BalsaNode that it is given");
        }
    }

    private int requireKnown(int id) {
        if (!addresses.containsKey(id)) {
            throw new IllegalArgumentException("id: one of " + addresses.keySet() + ", not " + id);
        }
        return id;
    }

    /** Closes all members, even if some fail to close, and keeps their directories. The last failure is thrown. */
    @Override
    public void close() {
        try {
            nodes.values().forEach(node -> NodeAccess.of(node).expectClose());
        } finally {
            closeFrom(0);
        }
    }

    private void closeFrom(int id) {
        if (id < addresses.size()) {
            try {
                stop(id);
            } finally {
                closeFrom(id + 1);
            }
        }
    }
}
