package io.balsa.kv.server.pipeline;

import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.ManualClock;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.server.FakeCluster;
import io.balsa.kv.server.FakeCluster.Fate;
import io.balsa.kv.server.forward.Forwarder;
import io.balsa.kv.server.forward.PeerPorts;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.route.ConnectionReads;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Commands;
import io.balsa.kv.wire.OpCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays random batches of one connection, whose attempts are lost, refused, or logged many batches later. Each write
 * appends a mark of its own, so the final value shows which writes have run, and in which order.
 */
final class OrderSeedsTest {
    private static final int BATCHES = 100;
    /** Holds two or three rounds. */
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final List<Fate> FATES = List.of(Fate.COMMIT, Fate.COMMIT, Fate.COMMIT, Fate.HOLD_BACK,
        Fate.HOLD_BACK, Fate.LOSE, Fate.COMMIT_AND_LOSE, Fate.LOSE_AND_COMMIT_LATE, Fate.REFUSE_OVERLOADED,
        Fate.REFUSE_NOT_LEADER, Fate.REFUSE_DISK_FULL);

    private final FakeCluster cluster = new FakeCluster(1);
    private final Upstreams upstreams = new Upstreams(new PeerPorts(cluster.member(0), Connector.PLAIN));
    private final Pipeline pipeline = new Pipeline(
        new Router(cluster.member(0), cluster.machines.get(0),
            new Forwarder(cluster.member(0), cluster.machines.get(0), upstreams, 1 << 20)),
        new ConnectionReads(), null, new SessionPool(8), TIMEOUT_NS, new ManualClock());

    @AfterEach
    void stop() {
        upstreams.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void theRepliesShowOneOrderWhichIsThatOfTheRequests(long seed) throws IOException {
        final Random random = new Random(seed);
        final List<Slot> requests = new ArrayList<>();
        final List<KvReply> replies = new ArrayList<>();
        for (int round = 0; round < BATCHES; round++) {
            final List<Slot> batch = new ArrayList<>();
            for (int writes = random.nextInt(4); writes > 0; writes--) {
                batch.add(Slot.of(new Call.Update(command(OpCode.APPEND, "k", mark(requests.size() + batch.size())))));
            }
            if (random.nextBoolean()) {
                batch.add(Slot.of(new Call.Point(command(OpCode.GET, "k"))));
            }
            cluster.awaitIdle();
            cluster.fates.clear();
            random.ints(random.nextInt(4), 0, FATES.size()).mapToObj(FATES::get).forEach(cluster.fates::add);
            cluster.usualFate = FATES.get(random.nextInt(FATES.size()));
            pipeline.run(batch, (position, reply) -> replies.add(reply));
            requests.addAll(batch);
            if (random.nextInt(4) == 0) {
                cluster.release();
            }
        }
        cluster.release();
        judge(requests, replies, Commands.text(cluster.machines.get(0).view().string(Commands.bytes("k"))));
    }

    private static void judge(List<Slot> requests, List<KvReply> replies, String last) {
        final StringBuilder expected = new StringBuilder();
        int unknown = 0;
        for (int i = 0; i < requests.size(); i++) {
            switch (replies.get(i)) {
                case KvReply.Failure failure when failure.code() == KvReply.Code.UNKNOWN -> {
                    unknown++;
                    expected.append(last.contains(mark(i)) ? mark(i) : "");
                }
                case KvReply.Bulk(byte[] value) ->
                    assertEquals(expected.toString(), value == null ? "" : Commands.text(value), "read " + i);
                case KvReply.Int(long length) -> assertEquals(expected.append(mark(i)).length(), length, "write " + i);
                default -> assertTrue(replies.get(i) instanceof KvReply.Failure, replies.get(i)::toString);
            }
        }
        assertEquals(expected.toString(), last);
        assertTrue(unknown > 5 && !last.isEmpty(), unknown + " unknown outcomes, and the value " + last);
    }

    private static String mark(int request) {
        return "<" + request + ">";
    }
}
