package io.balsa.benchmarks.rig.scenarios.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

import io.balsa.benchmarks.rig.scenarios.overload.Entrance.Ending;
import io.balsa.client.ClientException;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the arithmetic of the overload benchmark on servers whose behaviour is known. */
final class OverloadTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;

    private long nowNs;

    @Test
    void aServerThatRefusesTheExcessCompletesItsBestRate() {
        final Overload.Figures figures = figures(Way.SUBMIT, serve(10_000, 500 * MS), 3000);
        assertEquals(10, figures.offered(), 0.01);
        assertEquals(1, figures.completed(), 0.01);
        assertEquals(1, figures.run(), 0.01);
        assertEquals(0.9, figures.refused(), 0.01);
        assertEquals(0, figures.unknown());
        assertEquals(1.5, figures.workEach(), 0.01);
        assertEquals(1, figures(Way.QUERY, serve(10_000, 500 * MS), 0).workEach(), 0.01);
    }

    @Test
    void aQueueWithoutABoundCompletesNothingInTime() {
        final Overload.Figures figures = figures(Way.STREAM, serve(2_000, Long.MAX_VALUE), 2000);
        assertEquals(2, figures.offered(), 0.01);
        assertEquals(0, figures.completed());
        assertEquals(1, figures.run(), 0.01);
        assertEquals(1, figures.unknown());
        assertEquals(Double.POSITIVE_INFINITY, figures.workEach());
    }

    /** Offers a rate for 4 s to a server that takes 1 ms a call, and refuses what would wait longer than a bound. */
    private static Window serve(double perSecond, long mostWaitNs) {
        final Window window = new Window(2 * SECOND, 4 * SECOND, SECOND);
        long freeNs = 0;
        for (long number = 0; number < 4 * perSecond; number++) {
            final long dueNs = Arrivals.dueAfterNs(number, perSecond);
            window.onBegin(dueNs, dueNs);
            if (freeNs - dueNs > mostWaitNs) {
                window.onEnd(dueNs, dueNs, Ending.REFUSED);
            } else {
                freeNs = Math.max(freeNs, dueNs) + MS;
                window.onEnd(dueNs, freeNs, Ending.ANSWERED);
            }
        }
        return window;
    }

    private static Overload.Figures figures(Way way, Window window, long entries) {
        final SlowGroup.Counts done = way == Way.QUERY ? new SlowGroup.Counts(entries, 0, 2000, 0)
            : new SlowGroup.Counts(entries, 2000, 0, 0);
        return Overload.Figures.of(way, 1000, window, done, 0, 0);
    }

    @Test
    void aCallThatBeginsLateLowersTheOfferedLoadAndCountsFromWhenItWasDue() {
        final Window window = new Window(0, SECOND, SECOND);
        window.onBegin(0, 0);
        window.onEnd(0, MS, Ending.ANSWERED);
        window.onBegin(MS, 2 * SECOND);
        window.onEnd(MS, 2 * SECOND + MS, Ending.ANSWERED);
        assertEquals(1, window.begun());
        assertEquals(1, window.completed());
        assertEquals(0.5, window.unknownShare());
    }

    @Test
    @Tag("system")
    void callsArriveWhileEarlierOnesWait() throws Exception {
        final CountDownLatch arrived = new CountDownLatch(20);
        final CompletableFuture<Ending> answer = new CompletableFuture<>();
        final Arrivals arrivals = new Arrivals((number, callNs, timeout) -> {
            arrived.countDown();
            return CompletableFuture.completedFuture(answer.join());
        }, 0, Duration.ofSeconds(1));
        final Window window = arrivals.window(Duration.ZERO, Duration.ofMillis(200));
        final CompletableFuture<Void> ended = arrivals.openLoop(1000, window, window.toNs() - 200 * MS);
        assertTrue(arrived.await(Poll.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertFalse(ended.isDone());
        answer.complete(Ending.ANSWERED);
        ended.get(Poll.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void recoveryEndsWhereARowOfUsualCallsBegins() {
        // Every other call is quick until 3 s.
        final LightProbe probe = probe(ns -> ns < SECOND || ns >= 3 * SECOND || ns / MS % 100 == 0 ? 2 * MS : 88 * MS);
        assertEquals(2.0 * MS, probe.calibrate());
        nowNs = SECOND;
        assertEquals(2, probe.recovery(SECOND, 5 * SECOND), 1e-9);
        nowNs = SECOND;
        assertEquals(Double.POSITIVE_INFINITY, probe.recovery(SECOND, SECOND));
    }

    @Test
    void onlyAQueryThatFailsForOverloadIsRefused() {
        final ClientException overload = new ClientException(ClientException.Kind.OVERLOADED, "busy");
        assertEquals(Ending.REFUSED, Ending.of(overload));
        assertEquals(Ending.REFUSED, Ending.of(new CompletionException(overload)));
        assertEquals(Ending.UNKNOWN, Ending.of(new ClientException(ClientException.Kind.TIMEOUT, "late")));
    }

    @Test
    void aQuickRefusalIsNoRecovery() {
        final LightProbe probe = new LightProbe(() -> nowNs < SECOND, () -> nowNs += 5 * MS, () -> nowNs);
        probe.calibrate();
        nowNs = SECOND;
        assertEquals(Double.POSITIVE_INFINITY, probe.recovery(SECOND, SECOND));
    }

    private LightProbe probe(LongUnaryOperator latencyAt) {
        return new LightProbe(() -> {
            nowNs += latencyAt.applyAsLong(nowNs);
            return true;
        }, () -> nowNs += 5 * MS, () -> nowNs);
    }

    @Test
    void aRowHasTheMedianAndTheSpreadOfItsRounds() {
        assertEquals(
            "| query | yes | **1,000** (900-1,100) | 1,100 | 10 x | **10.0** (9.0-10.0) | **0.90** (0.00-1.00) "
                + "| **1.00** (1.00-1.00) | **90** (0-91) | **0** (0-100) | **1.10** (1.00-inf) | **0** (0-2) "
                + "| **0.50** (0.25-inf) |",
            Overload.TABLE.line(new Overload.Row(Way.QUERY, true, List.of(900.0, 1100.0, 1000.0), 10, List.of(
                new Overload.Figures(10, 1, 1, 0.9, 0, 1, 0, 0.5),
                new Overload.Figures(9, 0, 1, 0, 1, Double.POSITIVE_INFINITY, 2, Double.POSITIVE_INFINITY),
                new Overload.Figures(10, 0.9, 1, 0.91, 0, 1.1, 0, 0.25)))));
    }
}
