package io.balsa.kv.server.forward;

import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.kv.ManualClock;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.wire.OpCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A sender frees its connection in time, and keeps unexpectedly long replies within the budget. */
final class ForwardBatcherTest {
    private static final int ROOM = 1 << 20;
    private static final Command GET = command(OpCode.GET, "k");

    private final long deadlineNs = ManualClock.patientDeadlineNs();
    private final ReadBudget room = new ReadBudget(ROOM);
    private final AtomicInteger transferred = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ForwardBatcher batcher = new ForwardBatcher(byNs -> Optional.of(new Leader()));
    private final SharedRoute round = new SharedRoute(batcher, room, deadlineNs);
    private int replyBytes;

    private final class Leader implements Route, Attempt {
        @Override
        public Attempt submit(long client, long sequence, long acknowledged, Command command) {
            return this;
        }

        @Override
        public Attempt submit(Call call) {
            return this;
        }

        @Override
        public boolean isRefused() {
            return false;
        }

        @Override
        public Result await(long byNs) {
            transferred.incrementAndGet();
            return new Result.Answered(new KvReply.Bulk(new byte[replyBytes]));
        }

        @Override
        public void actFor(Caller next) {
            // all may read
        }

        @Override
        public void flush() {
            // submitted is answered
        }

        @Override
        public void close() {
            closed.set(true);
        }
    }

    @AfterEach
    void closeBatcher() {
        batcher.close();
    }

    private long answeredOf64(int bytes, Function<Route, Attempt> call) {
        replyBytes = bytes;
        final List<Attempt> attempts = Stream.generate(() -> call.apply(round)).limit(64).toList();
        round.flush();
        batcher.dispatch();
        return attempts.stream().filter(one -> one.await(deadlineNs) instanceof Result.Answered).count();
    }

    @Test
    void aRoundKeepsOnlyItsFirstShortLooks() {
        assertEquals(3, answeredOf64(5_000, way -> way.submit(new Call.Point(GET))));
    }

    @Test
    void theConnectionIsFreeBeforeTheLastAnswerArrives() {
        final CompletableFuture<Boolean> wasClosed = new CompletableFuture<>();
        assertTrue(round.submit(1, 1, 0, GET).wakeWhenDone(() -> wasClosed.complete(closed.get())));
        round.flush();
        batcher.dispatch();
        assertTrue(wasClosed.join());
    }

    @Test
    void longLooksEndTheBatch() {
        assertEquals(0, answeredOf64(ROOM, way -> way.submit(new Call.Point(GET))));
        assertEquals(1, transferred.get());
    }

    @Test
    void theRepliesOfWritesCountUntilTheirRoundIsClosed() {
        assertEquals(10, answeredOf64(100_000, way -> way.submit(1, 1, 0, GET)));
        assertEquals(ROOM - 10 * 100_032, room.left());
        round.close();
        assertEquals(ROOM, room.left());
    }

    @Test
    void oneReplyFitsThoughItExceedsTheBudget() {
        assertEquals(1, answeredOf64(2 * ROOM, way -> way.submit(1, 1, 0, GET)));
        assertEquals(0, room.left());
        round.close();
        assertEquals(ROOM, room.left());
    }

    @Test
    void shortRepliesTakeNothingOfTheBudget() {
        assertEquals(64, answeredOf64(100, way -> way.submit(1, 1, 0, GET)));
        assertEquals(ROOM, room.left());
    }
}
