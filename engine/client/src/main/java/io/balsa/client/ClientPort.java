package io.balsa.client;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.client.internal.admin.AdminHandler;
import io.balsa.client.internal.admin.AdministeredMember;
import io.balsa.client.internal.port.CommandHandler;
import io.balsa.client.internal.port.Computations;
import io.balsa.client.internal.port.Dispatcher;
import io.balsa.client.internal.port.FeedHandler;
import io.balsa.client.internal.port.LocalMember;
import io.balsa.client.internal.port.PortWarmUp;
import io.balsa.client.internal.port.QueryHandler;
import io.balsa.client.internal.port.ServedGroup;
import io.balsa.raft.GuardedNode;
import io.balsa.raft.PortMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.member.EventOwner;
import io.balsa.raft.shared.member.EventSource;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@link BalsaClient}s at one member, or at the members of several groups in one process. It has its own UDP
 * socket, buffers and thread, so clients never reach the sockets of Raft. Any member serves: a follower passes commands
 * on. Where each member {@linkplain io.balsa.raft.RaftConfig#advertise() advertises} its port as {@code host:port},
 * clients learn all ports, and which is the leader's.
 *
 * <p>Clients send commands through <i>streams</i>, so the port refuses the commands of a group that it serves without
 * streams.
 */
@NullMarked
public final class ClientPort implements AutoCloseable {
    private final RequestLink link;
    private final Dispatcher dispatcher;
    /** Runs the long queries of all groups. */
    private final ExecutorService pool;
    /** Holds the served groups by name. Its lock also guards {@link #checked} and {@link #closed}. */
    private final Map<String, Served> served = new HashMap<>();
    /** Holds the groups that have had a check of commands, also between a member and its successor. */
    private final Map<String, GroupFate> checked = new HashMap<>();
    private boolean closed;

    private record Served(RaftNode<?> node, ServedGroup group, AdminHandler admin, Builder.Offers offers) {
    }

    private ClientPort(RequestLink link, Dispatcher dispatcher, ExecutorService pool) {
        this.link = link;
        this.dispatcher = dispatcher;
        this.pool = pool;
    }

    /**
     * Returns a builder for a port.
     *
     * @param address {@code host:port} to listen on
     * @throws IllegalArgumentException when {@code address} is malformed
     */
    public static Builder on(String address) {
        return new Builder(Endpoint.parse(address));
    }

    /** Configures a port before it starts. */
    public static final class Builder {
        private final Endpoint address;
        private final Map<RaftNode<?>, Offers> nodes = new LinkedHashMap<>();
        private Optional<ClientKeys> keys = Optional.empty();
        private Path bufferDirectory = AeronConfig.defaultDirectoryBase();
        private long maxBufferBytes = RequestLink.DEFAULT_BUFFER_BYTES;

        /** Collects the queries and the command handler to register for one node. */
        private static final class Offers {
            final List<Consumer<QueryHandler>> queries = new ArrayList<>();
            /** Registers the command handler of the group. The default handler refuses commands. */
            Consumer<ServedGroup> streams = CommandHandler::decline;
            boolean hasStreams;
            boolean hasCheck;

            void setStreams(Consumer<ServedGroup> next, boolean checks) {
                if (hasCheck) {
                    throw new IllegalArgumentException(
                        "serve: a second call for a node would drop the check of its commands; call it once");
                }
                streams = next;
                hasStreams = true;
                hasCheck = checks;
            }
        }

        private Builder(Endpoint address) {
            this.address = address;
        }

        /**
         * Admits only the holders of these keys, each with its rights, and encrypts their datagrams. A port without
         * keys refuses to start on any address but loopback, and gives every process of this host all rights.
         */
        public Builder keys(ClientKeys admitted) {
            keys = Optional.of(admitted);
            return this;
        }

        /**
         * Sets where the port makes the folder for its buffers; by default in {@code /dev/shm}, and in
         * {@code java.io.tmpdir} when that is full. Any other directory has no fallback. The buffers take 12 MiB, and
         * 0.4 MiB for each client. A directory on disk is slower.
         */
        public Builder bufferDirectory(Path directory) {
            bufferDirectory = Objects.requireNonNull(directory, "directory");
            return this;
        }

        /**
         * Bounds the buffers of all clients together; by default to 256 MiB. Whatever the bound, clients leave Raft
         * half of the room that is free when the port starts, up to 128 MiB. A client beyond the bound, or without
         * room in {@linkplain #bufferDirectory any place}, gets no answer until others leave, and the port logs one
         * line.
         */
        public Builder maxBufferBytes(long bytes) {
            maxBufferBytes = bytes;
            return this;
        }

        /**
         * Serves the feed, the administration and the queries of a node's group, but no streams. Streams that another
         * call of {@code serve} has enabled for the node stay enabled.
         */
        public Builder serve(RaftNode<?> node) {
            offersOf(node);
            return this;
        }

        /**
         * Serves a typed node's group with streams. The node checks each command with its own codec; clients take
         * theirs from {@code RecordCodec.ofMachine}.
         */
        public <R extends @Nullable Object> Builder serve(GuardedNode<R> node) {
            return serve(node.raft(), Codec.<byte[]>of(bytes -> bytes, bytes -> bytes), node.replies());
        }

        /**
         * Serves a node's group with streams. Its state machine must be wrapped by {@link io.balsa.raft.ExactlyOnce}.
         *
         * @param commands guards the log: the port {@linkplain Codec#decodeStrictly decodes} each command, and refuses
         *     it if that throws or gives null. It must refuse all bytes that make {@code apply} throw, since those stop
         *     every member. A typed node checks with its own codec as well
         * @param replies encodes each reply on the node's loop, before the next command; it is never given null
         */
        public <R extends @Nullable Object> Builder serve(RaftNode<R> node, Codec<?> commands, Codec<R> replies) {
            Objects.requireNonNull(commands, "commands");
            Objects.requireNonNull(replies, "replies");
            offersOf(node)
                .setStreams(group -> CommandHandler.serve(group, LocalMember.of(node), commands, replies), false);
            return this;
        }

        /**
         * Serves a node's group with streams, and checks each command against its caller before it enters the log. A
         * refusal ends a stream, and fails {@code submit} as {@code FORBIDDEN}. It says nothing about earlier copies of
         * the command. Callers in the member's own process are not checked.
         *
         * @param check takes the name of the client's key, or {@code "loopback"} at a port without keys, and the
         *     decoded command. It refuses by returning false or by throwing. It runs on the port's thread for each copy
         *     of a command, so it must neither wait nor read the state machine
         * @see #serve(RaftNode, Codec, Codec)
         */
        public <C, R extends @Nullable Object> Builder serve(RaftNode<R> node, Codec<C> commands, Codec<R> replies,
                                                             BiPredicate<String, ? super C> check) {
            Objects.requireNonNull(commands, "commands");
            Objects.requireNonNull(replies, "replies");
            Objects.requireNonNull(check, "check");
            offersOf(node)
                .setStreams(group -> CommandHandler.serve(group, LocalMember.of(node), commands, replies, check), true);
            return this;
        }

        /**
         * Serves a typed node's group with streams, and checks each command against its caller.
         *
         * @param commands must decode as the node does, so take {@code RecordCodec.ofMachine(...).commands()}
         * @see #serve(RaftNode, Codec, Codec, BiPredicate)
         */
        public <C, R extends @Nullable Object> Builder serve(GuardedNode<R> node, Codec<C> commands,
                                                             BiPredicate<String, ? super C> check) {
            return serve(node.raft(), commands, node.replies(), check);
        }

        /**
         * Serves a node's group, and registers {@code function} as the handler of {@code query}. The function runs
         * between two commands, as in {@link RaftNode#read}, and must change nothing. What it throws reaches the client
         * as one line. Two queries of one name at one node make {@code start} or {@code add} throw.
         */
        public <Q, A> Builder answer(RaftNode<?> node, Query<Q, A> query,
                                     Function<? super Q, ? extends @Nullable A> function) {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(function, "function");
            offersOf(node).queries
                .add(handler -> handler.add(query.name(), query.questions(), query.answers(), function));
            return this;
        }

        /** Registers the handler of a query at a typed node, as {@link #answer(RaftNode, Query, Function)} does. */
        public <Q, A> Builder answer(GuardedNode<?> node, Query<Q, A> query,
                                     Function<? super Q, ? extends @Nullable A> function) {
            return answer(node.raft(), query, function);
        }

        /**
         * Serves a node's group, and answers a long query while commands go on. Clients ask it like any other query.
         * What either function throws reaches the client as one line.
         *
         * <p>The {@code Reading} and the answer's index refer to the moment of {@code take}. The port's groups take
         * turns in the pool. Until it is computed, a query retains the value from {@code take}, and counts against the
         * port's limit on queries. If its caller gives up before its turn, it is dropped.
         *
         * @param take gets the name of the client's key, or {@code "loopback"} at a port without keys, and the
         *     question. It runs between two commands, and quickly returns a value that later commands leave unchanged
         * @param compute gets that value and the question. It and the codec of answers run on the port's pool, which
         *     has a thread for every two cores, so they must not read the state machine
         */
        public <Q, S extends @Nullable Object, A> Builder answer(RaftNode<?> node, Query<Q, A> query,
                                                                 BiFunction<String, ? super Q, S> take,
                                                                 BiFunction<S, Q, ? extends @Nullable A> compute) {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(take, "take");
            Objects.requireNonNull(compute, "compute");
            offersOf(node).queries
                .add(handler -> handler.addLong(query.name(), query.questions(), query.answers(), take, compute));
            return this;
        }

        /** Answers a long query at a typed node, as {@link #answer(RaftNode, Query, BiFunction, BiFunction)} does. */
        public <Q, S extends @Nullable Object, A> Builder answer(GuardedNode<?> node, Query<Q, A> query,
                                                                 BiFunction<String, ? super Q, S> take,
                                                                 BiFunction<S, Q, ? extends @Nullable A> compute) {
            return answer(node.raft(), query, take, compute);
        }

        /**
         * Serves a node's group, and answers a query as soon as the service has something for it. Clients ask it by
         * {@link BalsaClient#poll}. Up to 4,096 queries of a group wait at a port, and at most a quarter of
         * {@code maxPending}.
         *
         * <p>The function returns a completed future if the state has an answer. Otherwise it returns a new one, which
         * the service keeps outside the replicated state and completes later, usually in {@code apply}. Completing it
         * encodes the answer, so bound its size. Failing it fails the query. An answer can be lost, so events must stay
         * in the state.
         *
         * <p>The port cancels the future, on any thread, in these cases. The service should then forget it, by an
         * action that does not read a mutable state.
         *
         * <ul>
         * <li>The caller times out or cancels, or its client closes or is silent for four election timeouts.
         * <li>The port closes, or its member stops, restores a snapshot or loses contact with a leader. The client then
         * asks another member.
         * <li>The query has waited for 16 election timeouts, or for 10 s if that is shorter. The client then retries.
         * </ul>
         *
         * <p>Return the future that you keep, since a cancellation does not propagate back through {@code thenApply}.
         * Give each call its own: the end of one wait would cancel a shared future, and a cancelled one fails later
         * calls.
         *
         * @param function gets the name of the client's key, or {@code "loopback"} at a port without keys, and the
         *     question. It runs between two commands, and must leave the replicated state unchanged
         */
        public <Q, A> Builder answerLater(RaftNode<?> node, Query<Q, A> query,
                                          BiFunction<String, ? super Q, CompletableFuture<A>> function) {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(function, "function");
            offersOf(node).queries
                .add(handler -> handler.addWaiting(query.name(), query.questions(), query.answers(), function));
            return this;
        }

        /** Answers a waiting query at a typed node, as {@link #answerLater(RaftNode, Query, BiFunction)} does. */
        public <Q, A> Builder answerLater(GuardedNode<?> node, Query<Q, A> query,
                                          BiFunction<String, ? super Q, CompletableFuture<A>> function) {
            return answerLater(node.raft(), query, function);
        }

        /**
         * Serves a typed node's group, and gives {@link BalsaClient#events} the events of a queue. That is a waiting
         * query, with the rights and limits of {@link #answerLater(RaftNode, Query, BiFunction) answerLater}. The
         * port's pool encodes the events, so commands go on meanwhile.
         *
         * @param queue a {@code StateQueue} of the node's state machine
         * @throws IllegalArgumentException if the queue is known to belong to another state machine
         */
        public <E> Builder events(GuardedNode<?> node, EventQuery<E> query, EventSource<E> queue) {
            Objects.requireNonNull(query, "query");
            EventOwner.Check.requireOwn(node, Objects.requireNonNull(queue, "queue"));
            offersOf(node.raft()).queries.add(handler -> handler.addEvents(query.name(), query.events(), queue));
            return this;
        }

        /** Returns the settings that all groups share, so that {@link ClientPort#add} can refuse a change of them. */
        private List<Object> settings() {
            return List.of(keys, bufferDirectory, maxBufferBytes);
        }

        /** Returns what is offered for {@code node}, and adds the node to those to serve if it is new. */
        private Offers offersOf(RaftNode<?> node) {
            return nodes.computeIfAbsent(Objects.requireNonNull(node, "node"), any -> new Offers());
        }

        /**
         * Starts to serve. The nodes stay the caller's to close, and {@link ClientPort#add} takes later ones.
         *
         * @throws IllegalArgumentException when the configuration cannot work
         * @throws IllegalStateException when a node is served with streams, and its state machine has no sessions
         * @throws TransportException when the address is in use, or the buffers find no room
         */
        public ClientPort start() {
            PortWarmUp.runOnce();
            final ExecutorService pool = Computations.newPool();
            final List<Served> groups = buildGroups(pool);
            final Dispatcher dispatcher = new Dispatcher(groups.stream().map(Served::group).toList());
            final ClientPort port = new ClientPort(RequestLink.openForClients(address.host(), address.port(),
                bufferDirectory, maxBufferBytes, keys, dispatcher), dispatcher, pool);
            try {
                groups.forEach(port::serve);
            } catch (RuntimeException | Error e) {
                port.close();
                throw e;
            }
            return port;
        }

        /** Builds a new group with all its handlers for each node. Throws if two groups have the same name. */
        private List<Served> buildGroups(Executor pool) {
            final List<Served> groups = new ArrayList<>();
            nodes.forEach((node, offers) -> {
                final ServedGroup group = buildGroup(node, offers, pool);
                groups.add(new Served(node, group, AdminHandler.serve(group, AdministeredMember.of(node)), offers));
            });
            if (groups.stream().map(each -> each.group.name()).distinct().count() < groups.size()) {
                throw new IllegalArgumentException("port " + address + " would serve two groups of one name; name"
                    + " each with BalsaNode.cluster, or give each member its own port");
            }
            return groups;
        }

        /**
         * Builds a node's group with its handlers for queries, streams and the feed. It waits for the node's status.
         * The node counts as advertising this port if its advertised text ends with a colon and the port's number.
         */
        private ServedGroup buildGroup(RaftNode<?> node, Offers offers, Executor pool) {
            final String name = groupNameOf(node);
            final NodeAccess<?> access = NodeAccess.of(node);
            // Members that advertise something else, such as a web address, would send clients astray.
            final boolean advertisesPort = node.config().advertise().endsWith(":" + address.port());
            final ServedGroup group = new ServedGroup(name, node.status().clusterId(), node.config().electionTimeout(),
                node::leadership, advertisesPort, System::nanoTime, access::leaderSilenceNs);
            group.listPorts(access::advertised);
            group.setFate(access.fate());
            final QueryHandler queries = new QueryHandler(group, LocalMember.of(node), pool);
            offers.queries.forEach(query -> query.accept(queries));
            offers.streams.accept(group);
            FeedHandler.serve(group, LocalMember.of(node));
            return group;
        }
    }

    /**
     * Serves further nodes, each in place of any earlier node of its group. The port drops a hosted member by itself
     * once that has ended. Any thread.
     *
     * <pre>{@code port.add(more -> more.serve(node).answer(node, SUM, tally::sum));}</pre>
     *
     * @param nodes receives a new builder, on which it may call only {@code serve}, {@code answer},
     *     {@code answerLater} and {@code events}
     * @throws IllegalArgumentException when the configuration cannot work, or would drop a group's check of commands
     * @throws IllegalStateException    when the port is closed, or a state machine that is served with streams lacks
     *     sessions
     */
    public void add(Consumer<Builder> nodes) {
        final Builder more = new Builder(link.address());
        final List<Object> settings = more.settings();
        nodes.accept(more);
        if (!more.settings().equals(settings)) {
            throw new IllegalArgumentException("port " + link.address() + " has the same keys and buffers for all"
                + " groups; set them before it starts");
        }
        more.buildGroups(pool).forEach(this::serve);
    }

    /**
     * Serves {@code next} in place of any earlier node of its group, and closes that node's open backups. A member of a
     * host is dropped when it ends; a standalone member stays, so that clients can ask for its last status.
     *
     * @throws IllegalStateException when the port is closed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    private void serve(Served next) {
        synchronized (served) {
            if (closed) {
                throw new IllegalStateException(
                    "port " + link.address() + " is closed; start another for group " + next.group.name());
            }
            checked.values().removeIf(GroupFate::isDeleted);
            if (next.offers.hasCheck) {
                checked.put(next.group.name(), NodeAccess.of(next.node).fate());
            } else if (next.offers.hasStreams && checked.containsKey(next.group.name())) {
                throw new IllegalArgumentException("port " + link.address() + " would drop the check of commands of"
                    + " group " + next.group.name() + "; give serve the check again");
            }
            dispatcher.health().onServing(next.node);
            dispatcher.add(next.group);
            Optional.ofNullable(served.put(next.group.name(), next)).ifPresent(last -> last.admin.closeBackups());
        }
        if (NodeAccess.of(next.node).hostedGroup().isPresent()) { // a single member's port tells its last status
            next.node.ended().thenRun(() -> drop(next));
        }
    }

    /** Stops serving a member that has ended, and closes its open backups. A node that has replaced it stays served. */
    private void drop(Served ended) {
        synchronized (served) {
            served.remove(ended.group.name(), ended);
        }
        dispatcher.remove(ended.group);
        ended.group.endWaits();
        ended.admin.closeBackups();
    }

    /** Returns the node's name without its id: {@code orders} for {@code orders-0}. */
    private static String groupNameOf(RaftNode<?> node) {
        return node.name().substring(0, node.name().lastIndexOf('-'));
    }

    /**
     * Returns the port's clients and queued bytes, and the requests and refusals of a node's group. The group's figures
     * are 0 unless the port serves it. Any thread; it does not wait.
     */
    public PortMetrics metrics(RaftNode<?> node) {
        return dispatcher.metrics(groupNameOf(node), link.peerCount(), link.queuedBytes());
    }

    /** Returns the figures for a typed node's group, as {@link #metrics(RaftNode)} does. */
    public PortMetrics metrics(GuardedNode<?> node) {
        return metrics(node.raft());
    }

    /**
     * Returns the error that has stopped the port, in one line, or empty if none has. {@link #close} neither sets nor
     * clears it. A failed port leaves its nodes running, and their monitors fail {@code /live} until it is closed. So
     * poll this, and then exit, or close the port and start another.
     */
    public Optional<String> failure() {
        return link.failure();
    }

    /**
     * Redirects the clients to other members, which takes up to 200 ms, and stops serving. It closes the open backups,
     * and leaves the nodes running. The call is idempotent.
     */
    @Override
    public void close() {
        link.close();
        pool.shutdown();
        synchronized (served) {
            closed = true;
            dispatcher.health().onClosed();
            served.values().forEach(each -> each.group.endWaits()); // a link that has failed has ended none
            served.values().forEach(each -> each.admin.closeBackups());
        }
    }
}
