package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.LoadedPath.MS;
import static io.balsa.client.internal.caller.LoadedPath.NARROW;
import static io.balsa.client.internal.caller.LoadedPath.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import io.balsa.raft.Feed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Offers more than a path or a member can serve, and requires that most of what they can serve arrives in time. The low
 * bits of a seed choose the case, and the seed draws sizes, latency and arrivals.
 *
 * <p>The members are scripted. {@code SimWire} gives the path its rate, and models the link's queues.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the actions only count
class FlowSeedsTest {
    private static final int TENFOLD = 1;
    private static final int MANY_CLIENTS = 2;
    private static final int THROTTLED = 4;
    private static final int SLOW_MEMBER = 8;
    private static final int LASTING = 16 | 32 | 64;
    /** What a message takes on the path beside its payload. */
    private static final int ENVELOPE = 180;

    @Test
    void queriesKeepTheRateOfANarrowPath() {
        playQueries(0);
        playQueries(TENFOLD | THROTTLED);
    }

    @Test
    void queriesOfManyClientsKeepTheRate() {
        playQueries(MANY_CLIENTS);
        playQueries(MANY_CLIENTS | SLOW_MEMBER | THROTTLED);
    }

    @Test
    void aConsumerCatchesUpOverANarrowPath() {
        playFeed(0);
        playFeed(THROTTLED);
        playFeed(1_000_093);
    }

    /** More: {@code mvn -pl engine/client -am -Psoak verify -Dtest=FlowSeedsTest -Dseeds=5000 -Dseeds.first=N}. */
    @Test
    @Tag("soak")
    void soak() {
        final long first = Long.getLong("seeds.first", 1_000_000);
        final List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + Long.getLong("seeds", 160) && failures.size() < 20; seed++) {
            try {
                playQueries(seed);
                playFeed(seed);
            } catch (AssertionError broken) {
                failures.add(broken.getMessage());
            }
        }
        assertEquals(List.of(), failures);
    }

    private static LoadedPath draw(long seed) {
        final LoadedPath world = new LoadedPath(seed);
        world.hopNs = world.random.nextLong(MS / 10, 10 * MS);
        if ((seed & THROTTLED) != 0) {
            world.awakeNs = 30 * MS;
        }
        return world;
    }

    private static void playQueries(long seed) {
        final LoadedPath world = draw(seed);
        while (world.clients.size() < ((seed & MANY_CLIENTS) == 0 ? 4 : 24)) {
            world.connect();
        }
        final int bytes = world.random.nextInt(500, 2000);
        final long eachNs = (bytes + ENVELOPE) * SECOND / NARROW;
        if ((seed & SLOW_MEMBER) == 0) {
            world.path.rate(NARROW);
        } else {
            world.looks.takeNs = eachNs;
        }
        final long gapNs = eachNs / ((seed & TENFOLD) == 0 ? 2 : 10);
        final long leadInNs = ((seed & LASTING) == LASTING ? 40 : 4) * SECOND;
        final long endNs = world.schedule.now() + leadInNs + 4 * SECOND;
        final int[] answered = {0};
        for (long dueNs = world.schedule.now(); dueNs < endNs; dueNs += world.random.nextLong(2 * gapNs)) {
            final LoadedPath.Client client = world.clients.get(world.random.nextInt(world.clients.size()));
            client.at(dueNs, () -> client.query(bytes, SECOND).thenRun(() -> answered[0]++));
        }
        world.run(leadInNs);
        answered[0] = 0;
        world.run(4 * SECOND);
        final long possible = 4 * SECOND / eachNs;
        assertTrue(answered[0] >= 0.9 * possible, "seed " + seed + ": " + answered[0] + " answers of " + possible);
        world.run(SECOND);
        assertServed(world, seed);
    }

    private static void playFeed(long seed) {
        final LoadedPath world = draw(seed);
        final LoadedPath.Client client = world.connect();
        final byte[] command = new byte[world.random.nextInt(1 << 10, 32 << 10)];
        world.members.forEach(member -> member.feeds = position -> {
            final long last = position.index() + Math.max(1, member.feedBytes.getLast() / command.length);
            world.leader.index = Math.max(world.leader.index, last);
            return completedFuture(new Feed.Batch<>(
                LongStream.rangeClosed(position.index() + 1, last).<Feed.Entry<byte[]>>mapToObj(
                    index -> new Feed.Command<>(index, 0, command)).toList(),
                Feed.Position.after(last)));
        });
        world.path.rate(NARROW);
        Feed.Position position = Feed.Position.START;
        while (world.schedule.now() < 20 * SECOND) {
            final CompletableFuture<Feed<byte[]>> call = client.agent.feed(position, 1 << 20, SECOND);
            if (world.await(call)) {
                position = ((Feed.Batch<byte[]>) call.join()).next();
            }
        }
        final long possible = 20 * NARROW / command.length;
        assertTrue(position.index() >= 0.75 * possible,
            "seed " + seed + ": " + position.index() + " entries of " + possible);
        assertServed(world, seed);
    }

    private static void assertServed(LoadedPath world, long seed) {
        assertTrue(world.await(world.clients.getFirst().query(1, SECOND / 2)),
            "seed " + seed + ": the client gets no answer after the load");
    }
}
