package io.balsa.raft.testkit.internal;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.caller.ClientAgent;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.Commands;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.FeedSafety;
import io.balsa.raft.testkit.internal.checks.ReadSafety;

/**
 * Runs the real cores of clients that are no members, against {@link SimPorts}. What is applied is a prefix of each
 * stream. A query shows a state that the group has had, as new as its reading says, and no older than any answer that
 * its client had before. Batches of the feed equal the calls of the state machines. A healthy group serves all three.
 * One client has a single name, which stands for one port where members advertise theirs, and else for all.
 *
 * <p>With {@link EventRegisters}, each client also asks long queries and waits for events. It gets each event once and
 * in order, in an answer with at least the event's index. No wait outlives its client.
 *
 * <p>It lies in the kit's package, since the simulator's insides are no API.
 */
public final class SimRemoteClients<R> implements SimWorkload<R> {
    /** The longest that a caller waits, in election timeouts. */
    private static final int PATIENCE = 12;
    /** The longest that a healthy group may take for all that is left, in election timeouts. */
    private static final int RECOVERY = 200;
    /** Seeds with these remainders by 11 get a path of 2 to 128 KiB in an election timeout. */
    private static final List<Long> NARROW = List.of(0L, 4L, 6L, 9L);

    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final long timeoutNs;
    private final SimStreams<R> streams;
    private final Codec<R> replies;
    private final RandomGenerator random;
    private final SimPorts<R> ports;
    private final ReadSafety reads;
    private final FeedSafety feeds;
    private final List<Client> clients;
    /** Absent beside a crowd, whose trials count the work of their own callers. */
    private final Optional<SimRepeatingCaller<R>> repeater;
    private boolean stopped;
    /** Names the members once the group has recovered. */
    private Supplier<List<SimNode<R>>> healthy = List::of;

    SimRemoteClients(SimCluster<R> cluster, SimStreams<R> streams, Codec<R> replies) {
        this.cluster = cluster;
        this.streams = streams;
        this.replies = replies;
        world = cluster.world();
        timeoutNs = cluster.plan().timeoutNs();
        random = world.newRandom();
        ports = new SimPorts<>(world, timeoutNs, replies);
        if (cluster.crowd().isEmpty() && NARROW.contains(cluster.plan().seed() % 11)) {
            ports.narrow((2048L << random.nextInt(7)) * 1_000_000_000 / timeoutNs);
        }
        reads = new ReadSafety(world.committed());
        feeds = new FeedSafety(world.committed(), world.applied());
        repeater = cluster.crowd().isPresent() ? Optional.empty()
            : Optional.of(new SimRepeatingCaller<>(world, cluster.sessions(), ports, replies));
        ports.name(ports.areAdvertised() ? ports.addresses().subList(0, 1) : ports.addresses());
        clients = List.of(new Client(), new Client(List.of(SimPorts.NAME)));
        cluster.crowd().ifPresent(crowd -> {
            ports.serve(crowd);
            crowd.add(new Client());
        });
    }

    /** Returns the same commands, which bring these clients into a simulation that has sessions and streams. */
    public static Commands beside(Commands commands) {
        return new Source() {
            @Override
            public byte[] next(RandomGenerator random, long number, int maxLength) {
                return commands.next(random, number, maxLength);
            }

            @Override
            public <T> SimWorkload<T> open(SimCluster<T> cluster, SimStreams<T> streams, Codec<T> replies) {
                return new SimRemoteClients<>(cluster, streams, replies);
            }
        };
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(2 * cluster.plan().meanOfferNs() + 1), () -> {
            if (!stopped) {
                reads.onTime(world.schedule().now());
                final Client client = clients.get(random.nextInt(clients.size()));
                final long patienceNs = random.nextLong(PATIENCE * timeoutNs);
                repeater.ifPresent(caller -> {
                    if (random.nextInt(12) == 0) {
                        caller.crash();
                    }
                    caller.step(patienceNs);
                });
                if (hasEvents()) {
                    client.poll(drawReading(), 3 * patienceNs);
                }
                switch (random.nextInt(5)) {
                    case 0 -> client.feed(patienceNs / 4);
                    case 1, 2 -> client.query(drawReading(), patienceNs);
                    default -> client.submit(1 + random.nextInt(8), patienceNs);
                }
                if (random.nextInt(100) == 0) {
                    ports.close(world.nodes().get(random.nextInt(world.nodes().size())));
                }
                start();
            }
        });
    }

    private boolean hasEvents() {
        return eventsAt(world.nodes()).findAny().isPresent();
    }

    private Stream<EventRegisters> eventsAt(List<SimNode<R>> nodes) {
        return nodes.stream().flatMap(node -> node.process().stream()).map(SimProcess::machine)
            .filter(EventRegisters.class::isInstance).map(EventRegisters.class::cast);
    }

    private Reading drawReading() {
        return switch (random.nextInt(6)) {
            case 0 -> Reading.LEADER;
            case 1 -> Reading.LEASE;
            case 2 -> Reading.ANYWHERE;
            case 3 -> Reading.atMost(Duration.ofNanos(1 + random.nextLong(10 * timeoutNs)));
            default -> Reading.STALE;
        };
    }

    @Override
    public void stop() {
        stopped = true;
        ports.heal();
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        healthy = members;
        final boolean hasStreams = members.get().stream().flatMap(node -> node.process().stream())
            .anyMatch(process -> process.agent().leadership().level() >= Levels.ORDERED_COMMANDS);
        repeater.filter(caller -> hasStreams).ifPresent(caller -> {
            final int applied = caller.applied();
            require("the session", () -> caller.step(PATIENCE * timeoutNs), () -> caller.applied() > applied);
        });
        for (final Client client : clients) {
            if (Collections.disjoint(client.agent.requester().ports(), portsOfMembers()) && ports.areAdvertised()) {
                ports.name(portsOfMembers().subList(0, 1)); // all that it knew may have left, so the name moves on
            }
            if (hasStreams) {
                require("a stream", () -> client.submit(client.hasStream() ? 0 : 1, PATIENCE * timeoutNs),
                    () -> client.hasStream() && client.stream.taken().isComplete());
            }
            final int queries = client.queries;
            require("queries", () -> client.query(Reading.LEADER, PATIENCE * timeoutNs),
                () -> client.queries > queries);
            require("the list of ports", () -> client.query(Reading.LEADER, PATIENCE * timeoutNs),
                () -> client.agent.requester().ports().stream().flatMap(port -> ports.addressesOf(port).stream())
                    .toList().containsAll(portsOfMembers()));
            final long lastIndex = client.seenIndex();
            require("the feed", () -> client.feed(0), () -> client.position.index() >= lastIndex);
            if (hasEvents()) {
                require("each event, once and in order, to the polls", () -> client.poll(Reading.STALE, Long.MAX_VALUE),
                    () -> eventsAt(members.get()).allMatch(machine -> machine.events().equals(client.events)));
            }
            client.agent.end(SimStreams.RUN_IS_OVER);
        }
        require("the leave", () -> members.get().forEach(ports::onTime),
            () -> eventsAt(members.get()).noneMatch(EventRegisters::hasWaiters));
    }

    private List<Endpoint> portsOfMembers() {
        return healthy.get().stream().map(node -> ports.addresses().get(node.id())).toList();
    }

    private void require(String what, Runnable step, BooleanSupplier isServed) {
        final long endNs = world.schedule().now() + RECOVERY * timeoutNs;
        while (!isServed.getAsBoolean()) {
            if (world.schedule().now() >= endNs) {
                throw new Violation("Liveness: a healthy group does not serve " + what + " of a remote client");
            }
            step.run();
            world.runUntil(world.schedule().now() + timeoutNs / 2);
        }
    }

    private final class Client implements Crowd.Outside<R> {
        private final ClientAgent agent;
        private final List<Long> events = new ArrayList<>();
        private CompletableFuture<?> poll = CompletableFuture.completedFuture(null);
        private CommandStream<byte[], R> commands;
        private SimStreams<R>.Client stream;
        private boolean isOpening;
        private boolean isFeeding;
        private Feed.Position position = Feed.Position.START;
        private long answeredIndex;
        private int queries;
        private long timerNs = Long.MAX_VALUE;

        Client() {
            this(ports.addresses());
        }

        Client(List<Endpoint> given) {
            final List<Endpoint> addresses = new ArrayList<>(given);
            Collections.shuffle(addresses, random);
            agent = new ClientAgent(addresses, SimPorts.GROUP, ports.connect(this::run), world.schedule()::now,
                world.newRandom());
        }

        private void run() {
            agent.doWork();
            final long dueNs = agent.dueNs();
            if (dueNs < timerNs) {
                timerNs = dueNs;
                world.schedule().at(Math.max(dueNs, world.schedule().now()), () -> {
                    if (timerNs == dueNs) {
                        timerNs = Long.MAX_VALUE;
                        run();
                    }
                });
            }
        }

        private long seenIndex() {
            answeredIndex = Math.max(answeredIndex, stream == null ? 0 : stream.answeredIndex());
            return answeredIndex;
        }

        private boolean hasStream() {
            if (commands != null && commands.failure().filter(why -> !why.contains("expired")).isPresent()) {
                throw new Violation("a remote stream has ended: " + commands.failure().orElseThrow());
            }
            return stream != null && stream.isOpen();
        }

        void submit(int count, long patienceNs) {
            if (hasStream()) {
                for (int left = count; left > 0; left--) {
                    stream.submit(Duration.ofNanos(patienceNs));
                }
                if (!stopped && random.nextInt(60) == 0) {
                    stream.close();
                }
            } else if (!isOpening) {
                isOpening = true;
                whenAnswered(agent.openStream(replies, patienceNs), () -> isOpening = false, opened -> {
                    answeredIndex = seenIndex();
                    commands = opened.forCallers(Function.identity(), this::run, Runnable::run, () -> false);
                    stream = streams.follow(commands);
                    world.schedule().after(1, () -> submit(count, patienceNs));
                });
            }
        }

        @Override
        public void openStream(long patienceNs, Consumer<SimStreams<R>.Client> then) {
            whenAnswered(agent.openStream(replies, patienceNs), () -> {}, opened -> then
                .accept(streams.follow(opened.forCallers(Function.identity(), this::run, Runnable::run, () -> false))));
        }

        @Override
        public CompletableFuture<?> query(int number, Reading reading, long patienceNs) {
            final CompletableFuture<LookOutcome.Seen<byte[]>> asked =
                agent.query(SimPorts.SLOW, Codec.LONG.encode((long) number), reading, patienceNs);
            whenAnswered(asked, () -> world.schedule().after(1, this::run), seen -> {
                if (Codec.LONG.decode(seen.value()) != number) {
                    throw new Violation("remote query " + number + " gets the answer to another");
                }
            });
            return asked;
        }

        void query(Reading reading, long patienceNs) {
            final long seenBefore = seenIndex();
            final long askedNs = world.schedule().now();
            final long floor = floorOf(reading);
            final String name = hasEvents() && random.nextBoolean() ? SimPorts.LONG_HASH : SimPorts.HASH;
            whenAnswered(agent.query(name, new byte[0], reading, patienceNs), () -> {}, seen -> {
                if (seen.index() < seenBefore) {
                    throw new Violation("a remote query by " + reading + " goes back from index " + seenBefore + " to "
                        + seen.index());
                }
                // The member may have served it at any time until now.
                final boolean isWaived = reading.equals(Reading.LEASE)
                    && cluster.leases().filter(it -> it.wasWaivedWithin(world.schedule().now() - askedNs)).isPresent();
                if (seen.index() < floor && !isWaived) {
                    throw new Violation("stale read: a remote query by " + reading + " shows index " + seen.index()
                        + ", and " + floor + " was committed");
                }
                world.applied().holdsState(-1, seen.index(), Codec.LONG.decode(seen.value()));
                answeredIndex = Math.max(answeredIndex, seen.index());
                queries++;
                world.count(Milestone.REMOTE_QUERY, 1);
            });
        }

        void poll(Reading reading, long waitNs) {
            if (!stopped && random.nextInt(50) == 0) {
                poll.cancel(false);
            }
            if (!poll.isDone()) {
                return;
            }
            final long seenBefore = seenIndex();
            final long askedNs = world.schedule().now();
            final CompletableFuture<LookOutcome.Seen<byte[]>> asked =
                agent.poll(SimPorts.EVENTS, Codec.LONG.encode((long) events.size()), reading, waitNs);
            poll = asked;
            whenAnswered(asked, () -> {}, seen -> {
                if (seen.value() != null) {
                    for (final ByteBuffer news = ByteBuffer.wrap(seen.value()); news.hasRemaining();) {
                        events.add(news.getLong());
                    }
                } else if (world.schedule().now() - askedNs < waitNs) {
                    throw new Violation("a waiting query ends without an answer before its timeout");
                }
                final long floor = Math.max(seenBefore, events.isEmpty() ? 0 : events.getLast());
                if (seen.index() < floor) {
                    throw new Violation("a waiting query shows index " + seen.index() + " after entry " + floor);
                }
                answeredIndex = Math.max(answeredIndex, seen.index());
            });
        }

        private long floorOf(Reading reading) {
            if (reading.equals(Reading.STALE)) {
                return 0;
            }
            // A member's own clock may be slow.
            return reading.maxAge().map(age -> reads.onAsked(world.schedule().now() - age.toNanos() * 9 / 8))
                .orElseGet(reads::onAsked);
        }

        void feed(long waitNs) {
            if (isFeeding) {
                return;
            }
            isFeeding = true;
            final int maxBytes = stopped ? 1 << 20 : 1 << random.nextInt(22);
            final List<SimNode<R>> reachable = healthy.get();
            whenAnswered(agent.feed(position, maxBytes, waitNs), () -> isFeeding = false, answer -> {
                switch (answer) {
                    case Feed.Batch<byte[]> batch -> {
                        feeds.onBatch(-1, Long.MAX_VALUE, position, batch);
                        position = batch.next();
                        world.count(Milestone.REMOTE_FEED_ENTRY, batch.entries().size());
                        batch.entries().forEach(entry -> answeredIndex = Math.max(answeredIndex, entry.index()));
                    }
                    case Feed.Gone<byte[]> gone -> {
                        reachable.forEach(node -> requireGoneAt(node, gone));
                        position = Feed.Position.after(seenIndex());
                    }
                }
            });
        }

        private void requireGoneAt(SimNode<R> node, Feed.Gone<byte[]> gone) {
            if (cluster.feeds().flatMap(all -> node.process().filter(it -> all.mustServe(it, position))).isPresent()) {
                throw new Violation(
                    "Feed: n" + node.id() + " has all after " + position + ", and a remote client says " + gone);
            }
        }

        /** A request may run out of time, and nothing else may go wrong. */
        @SuppressWarnings("FutureReturnValueIgnored") // the world keeps what a check throws
        private <T> void whenAnswered(CompletableFuture<T> request, Runnable always, Consumer<T> check) {
            request.whenComplete((answer, thrown) -> world.guarded(() -> {
                always.run();
                final Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                if (cause == null) {
                    check.accept(answer);
                } else if (!request.isCancelled()
                    && !String.valueOf(cause.getMessage()).matches("no (port|member) of .*")
                    && !SimStreams.RUN_IS_OVER.equals(cause.getMessage())) {
                    throw new Violation("a remote request fails: " + cause, cause);
                }
            }));
            run();
        }
    }
}
