package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.raft.Feed;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.FeedSafety;

/**
 * Drives consumers of the feed that change servers, stall, and fall back to their stored positions as after a crash.
 * Each batch must equal the calls of the state machines, and {@code Gone} is allowed only where entries are
 * unavailable.
 */
final class SimFeeds<R> implements SimWorkload<R> {
    private static final int CONSUMERS = 3;
    /** The longest that a healthy member may take for one consumer, in election timeouts. */
    private static final int RECOVERY = 60;

    private final SimWorld<R> world;
    private final Plan plan;
    private final RandomGenerator random;
    private final FeedSafety safety;
    private final List<Consumer> consumers = Stream.generate(() -> new Consumer()).limit(CONSUMERS).toList();
    /** The index from which the feed is known to be enabled; {@code Long.MAX_VALUE} while that is unknown. */
    private long knownFrom;
    private boolean stopped;

    SimFeeds(SimWorld<R> world, Plan plan, boolean hasSessions) {
        this.world = world;
        this.plan = plan;
        random = world.newRandom();
        safety = new FeedSafety(world.committed(), world.applied());
        knownFrom = hasSessions ? Long.MAX_VALUE : 0;
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(2 * plan.meanOfferNs() + 1), () -> {
            if (!stopped) {
                final SimNode<R> node = world.nodes().get(random.nextInt(world.nodes().size()));
                if (node.process().filter(SimProcess::isAwake).isPresent()) {
                    step(node);
                }
                start();
            }
        });
    }

    private void step(SimNode<R> node) {
        final Duration timeout = Duration.ofNanos(random.nextLong(2 * plan.timeoutNs()));
        if (knownFrom == Long.MAX_VALUE && random.nextInt(4) == 0) {
            final SimProcess<R> process = node.process().orElseThrow();
            process.wake();
            final CompletableFuture<Void> unused = process.agent().enableFeed(timeout).thenAccept(outcome -> {
                if (outcome instanceof SubmitOutcome.Applied<Long> enabled) {
                    knownFrom = enabled.reply();
                }
            });
        }
        // The last consumer asks least often, and so lags.
        final Consumer consumer = consumers.get(random.nextInt(1 + random.nextInt(CONSUMERS)));
        if (random.nextInt(20) == 0) {
            consumer.position = consumer.stored;
        }
        consumer.ask(node, 1 << random.nextInt(21), timeout);
    }

    /** Returns whether {@code Gone} would be a wrong answer from this process for this position. */
    boolean mustServe(SimProcess<R> process, Feed.Position from) {
        return from.index() >= process.log().firstIndex() - 1 && from.index() >= knownFrom;
    }

    /** Checks that the entries of a batch have one version, and that the member which served them tells it. */
    private void requireOneVersion(SimProcess<R> process, Feed.Batch<byte[]> batch) {
        for (final Feed.Entry<byte[]> entry : batch.entries()) {
            final int version = world.committed().get(entry.index()).version();
            final OptionalInt told = process.agent().versionAt(entry.index());
            if (told.orElse(-1) != version
                || version != world.committed().get(batch.entries().getFirst().index()).version()) {
                throw new Violation("Feed: entry " + entry.index() + " has version " + version + ", n"
                    + process.nodeId() + " says " + told + ", and its batch begins at "
                    + batch.entries().getFirst().index());
            }
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        final long lastIndex = world.committed().lastIndex();
        final List<SimNode<R>> serving = members.get();
        for (final Consumer consumer : consumers) {
            final long endNs = world.schedule().now() + RECOVERY * plan.timeoutNs();
            while (!serving.isEmpty() && consumer.position.index() < lastIndex) {
                if (world.schedule().now() >= endNs) {
                    throw new Violation("Liveness: a consumer stays at " + consumer.position + " in a healthy group");
                }
                consumer.ask(serving.get(random.nextInt(serving.size())), 1 << 20, Duration.ZERO);
                world.runUntil(world.schedule().now() + plan.timeoutNs() / 4);
            }
        }
    }

    private final class Consumer {
        private Feed.Position position = Feed.Position.START;
        private Feed.Position stored = Feed.Position.START;

        void ask(SimNode<R> node, int maxBytes, Duration timeout) {
            final SimProcess<R> process = node.process().orElseThrow();
            final Feed.Position from = position;
            process.onAccepted();
            process.wake();
            final CompletableFuture<?> unused = process.agent().feed(from, maxBytes, timeout)
                .whenComplete((answer, refusal) -> {
                    process.onAnswered();
                    if (refusal == null) {
                        world.guarded(() -> take(node.id(), process, from, answer));
                    }
                });
        }

        private void take(int node, SimProcess<R> process, Feed.Position from, Feed<byte[]> answer) {
            final long appliedIndex = process.agent().status().appliedIndex();
            final Feed.Position next = switch (answer) {
                case Feed.Batch<byte[]> batch -> {
                    safety.onBatch(node, appliedIndex, from, batch);
                    requireOneVersion(process, batch);
                    world.count(Milestone.FEED_ENTRY, batch.entries().size());
                    yield batch.next();
                }
                case Feed.Gone<byte[]> gone -> {
                    if (mustServe(process, from)) {
                        throw new Violation("Feed: n" + node + " has all after " + from + ", and says " + gone);
                    }
                    world.count(Milestone.FEED_GONE, 1);
                    yield random.nextBoolean() ? from : Feed.Position.after(appliedIndex);
                }
            };
            if (from.equals(position)) {
                position = next;
                stored = random.nextInt(4) == 0 ? next : stored;
            }
        }
    }
}
