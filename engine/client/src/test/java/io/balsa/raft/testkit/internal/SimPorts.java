package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.admin.AdminHandler;
import io.balsa.client.internal.caller.Wire;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.port.CommandHandler;
import io.balsa.client.internal.port.Dispatcher;
import io.balsa.client.internal.port.FeedHandler;
import io.balsa.client.internal.port.LocalMember;
import io.balsa.client.internal.port.QueryHandler;
import io.balsa.client.internal.port.ServedGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.Codec;

/**
 * Gives each simulated process the real core of a client port, and carries the clients' messages. Until
 * {@link #heal}, they are lost, late and repeated, and a client is cut off from single ports for a while.
 */
final class SimPorts<R> {
    static final String GROUP = "sim";
    static final Endpoint NAME = new Endpoint("members", 9100);
    /** Answers with the hash of the state. */
    static final String HASH = "hash";
    /** Runs the query of a {@link Crowd} whose number it is asked. */
    static final String SLOW = "slow";
    /** Answers as {@link #HASH} does, but later and beside the commands. */
    static final String LONG_HASH = "long hash";
    /** Waits for the events of {@link EventRegisters} after a cursor. */
    static final String EVENTS = "events";

    private static final Codec<byte[]> BYTES = Codec.of(Function.identity(), Function.identity());

    private final SimWorld<R> world;
    private final long timeoutNs;
    private final Codec<R> replies;
    private final RandomGenerator random;
    private final boolean advertised;
    private final double trouble;
    private final Map<SimProcess<R>, Dispatcher> dispatchers = new IdentityHashMap<>();
    /** The copies of commands under a caller's id. Each arrives once at most, as {@link Wire} requires. */
    private final Set<byte[]> delivered = Collections.newSetFromMap(new IdentityHashMap<>());
    private Optional<Crowd<R>> crowd = Optional.empty();
    private List<Endpoint> named = List.of();
    private Optional<SimWire.Path> path = Optional.empty();
    private boolean healed;

    SimPorts(SimWorld<R> world, long timeoutNs, Codec<R> replies) {
        this.world = world;
        this.timeoutNs = timeoutNs;
        this.replies = replies;
        random = world.newRandom();
        advertised = random.nextBoolean();
        trouble = random.nextBoolean() ? 0.005 : random.nextDouble(0.15);
    }

    List<Endpoint> addresses() {
        return world.nodes().stream().map(node -> new Endpoint("n" + node.id(), 1 + node.id())).toList();
    }

    /** Has the ports answer the queries of this crowd. */
    void serve(Crowd<R> callers) {
        crowd = Optional.of(callers);
    }

    boolean areAdvertised() {
        return advertised;
    }

    /** Has {@link #NAME} stand for these ports. */
    void name(List<Endpoint> some) {
        named = List.copyOf(some);
    }

    List<Endpoint> addressesOf(Endpoint port) {
        return port.equals(NAME) ? named : List.of(port);
    }

    /** Closes a port by plan, if its process runs. The next request finds a new one. */
    void close(SimNode<R> node) {
        node.process().filter(SimProcess::isAwake).ifPresent(process -> {
            Optional.ofNullable(dispatchers.remove(process)).ifPresent(Dispatcher::onClose);
            process.wake();
        });
    }

    /** Has the clients that connect from now on share a path of this rate, until {@link #heal}. */
    void narrow(long bytesPerSecond) {
        path = Optional.of(new SimWire.Path(bytesPerSecond));
    }

    /** Lets time pass for a port that gets no requests. */
    void onTime(SimNode<R> node) {
        node.process().filter(SimProcess::isAwake).map(dispatchers::get).ifPresent(Dispatcher::onTime);
    }

    void heal() {
        healed = true;
        path.ifPresent(narrow -> narrow.rate(Integer.MAX_VALUE));
    }

    /** Returns the wire of one client, which runs {@code afterAnswer} when it has delivered an answer. */
    Wire connect(Runnable afterAnswer) {
        final long[] cutUntilNs = new long[world.nodes().size()];
        final SimWire.Ends ends = new SimWire.Ends() {
            @Override
            public void toPort(Endpoint port, byte[] request, RequestHandler.Reply reply) {
                final int id = addressesOf(port).getFirst().port() - 1;
                if (random.nextDouble() < trouble / 4) {
                    cutUntilNs[id] = world.schedule().now() + random.nextLong(6 * timeoutNs);
                }
                carry(cutUntilNs[id], () -> serve(world.nodes().get(id), request, reply));
            }

            @Override
            public void toClient(Endpoint port, BooleanSupplier arrival) {
                carry(cutUntilNs[addressesOf(port).getFirst().port() - 1], () -> {
                    if (arrival.getAsBoolean()) {
                        afterAnswer.run();
                    }
                });
            }

            @Override
            public List<Endpoint> addressesOf(Endpoint port) {
                return SimPorts.this.addressesOf(port);
            }
        };
        return path.isPresent() ? new SimWire(world.schedule(), path.get(), ends) : withoutRate(ends);
    }

    private Wire withoutRate(SimWire.Ends ends) {
        return new Wire() {
            @Override
            public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
                final boolean[] isOpen = {true};
                ends.toPort(port, request, answer -> ends.toClient(port, () -> {
                    final boolean wasOpen = isOpen[0];
                    isOpen[0] = false;
                    if (wasOpen) {
                        onAnswer.accept(answer);
                    }
                    return wasOpen;
                }));
                return () -> isOpen[0] = false;
            }

            @Override
            public List<Endpoint> addressesOf(Endpoint port) {
                return SimPorts.this.addressesOf(port);
            }

            @Override
            public boolean isTransferring(Endpoint port) {
                return false;
            }
        };
    }

    private void carry(long cutUntilNs, Runnable arrival) {
        if (healed && crowd.isPresent()) { // in order, as a link is: a batch that overtakes another is logged twice
            world.schedule().after(timeoutNs / 200, arrival);
            return;
        }
        if (!healed && (world.schedule().now() < cutUntilNs || random.nextDouble() < trouble)) {
            return;
        }
        do {
            final boolean isLate = !healed && random.nextDouble() < trouble;
            world.schedule().after(1 + random.nextLong(isLate ? 8 * timeoutNs : timeoutNs / 100), arrival);
        } while (!healed && random.nextDouble() < trouble);
    }

    private void serve(SimNode<R> node, byte[] request, RequestHandler.Reply reply) {
        node.process().ifPresent(process -> {
            if (process.isAwake()) {
                if (PortRequest.decode(request).operation() == PortOperation.SUBMIT_ONCE.number()
                    && !delivered.add(request)) {
                    return;
                }
                dispatchers.computeIfAbsent(process, this::open)
                    .onRequest(ClientGrant.WITHOUT_KEYS, request.clone(), reply);
                dispatchers.get(process).onTime();
                process.wake();
            } else { // it waits in the socket
                world.schedule().after(timeoutNs / 20, () -> serve(node, request, reply));
            }
        });
    }

    private Dispatcher open(SimProcess<R> process) {
        final LocalMember<R> member = new AgentMember<>(process.agent());
        final ServedGroup group = new ServedGroup(GROUP, process.status().clusterId(), Duration.ofNanos(timeoutNs),
            () -> withPort(member.leadership()), advertised, world.schedule()::now, () -> 0);
        group.listPorts(() -> MemberAccess.of(process.agent()).advertised().stream()
            .map(host -> addresses().get(Integer.parseInt(host.substring(1))).toString()).toList());
        final QueryHandler queries = new QueryHandler(group, member,
            task -> world.schedule().after(1 + random.nextLong(timeoutNs / 10), task));
        queries.addLong(LONG_HASH, BYTES, Codec.LONG, (caller, nothing) -> process.stateHash(), (hash, any) -> hash);
        if (process.machine() instanceof EventRegisters machine) {
            queries.addWaiting(EVENTS, Codec.LONG, BYTES, (caller, cursor) -> machine.eventsAfter(cursor.intValue()));
        }
        queries.add(HASH, BYTES, Codec.LONG, nothing -> process.stateHash());
        crowd.ifPresent(callers -> queries.add(SLOW, Codec.LONG, Codec.LONG,
            number -> callers.onQuery(process, number.intValue())));
        try {
            CommandHandler.serve(group, member, BYTES, replies);
        } catch (IllegalStateException noSessions) { // the plays of administration have a plain machine
            CommandHandler.decline(group);
        }
        FeedHandler.serve(group, member);
        AdminHandler.serve(group, new SimAdministered(process, world.schedule()));
        return new Dispatcher(List.of(group));
    }

    private Leadership withPort(Leadership known) {
        return new Leadership(known.nodeId(), known.term(), known.leaderId(),
            known.address().isEmpty() ? "" : addresses().get(known.leaderId()).toString(), known.level());
    }

    private record AgentMember<R>(RaftAgent<R> agent) implements LocalMember<R> {
        @Override
        public RaftConfig config() {
            return agent.config();
        }

        @Override
        public Leadership leadership() {
            return agent.leadership();
        }

        @Override
        public <T> CompletableFuture<LookOutcome<T>> look(Supplier<T> function, Reading reading) {
            return agent.look(function, reading);
        }

        @Override
        public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
            return agent.openSession(timeout);
        }

        @Override
        public CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
            return agent.closeSession(session, timeout);
        }

        @Override
        public OptionalInt versionAt(long index) {
            return agent.versionAt(index);
        }

        @Override
        public int streamWindow() {
            return MemberAccess.of(agent).streamWindow();
        }

        @Override
        public List<CompletableFuture<SubmitOutcome<R>>> submit(CommandId first, PortBatch<R> batch, Duration timeout) {
            return MemberAccess.of(agent).submitInOrder(first, batch, timeout);
        }

        @Override
        public CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout) {
            return agent.feed(position, maxBytes, timeout);
        }
    }
}
