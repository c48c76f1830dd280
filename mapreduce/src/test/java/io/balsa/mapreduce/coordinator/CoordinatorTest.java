package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.Play.JOB;
import static io.balsa.mapreduce.coordinator.Play.attemptOf;
import static io.balsa.mapreduce.coordinator.Play.map;
import static io.balsa.mapreduce.coordinator.Play.reduce;
import static io.balsa.mapreduce.coordinator.Play.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.cli.TestKeys;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.Request;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a coordinator does beside its replicated state. Its thread runs only where a test starts it. */
@ExtendWith(TestKeys.class)
final class CoordinatorTest {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration LEASE = Duration.ofSeconds(10);

    private final SteeredReplica replica = new SteeredReplica();
    /** Goes on when a test says so. */
    private final AtomicLong nowNs = new AtomicLong();
    private final Coordinator coordinator = new Coordinator(replica, false, LEASE, () -> {}, nowNs::get);
    private boolean started;
    private long claims;

    @AfterEach
    void close() {
        if (!started) {
            start();
        }
        coordinator.close();
    }

    private void start() {
        started = true;
        coordinator.start();
    }

    /** Lets time go by; the coordinator looks around as often as its thread would. */
    private void pass(Duration time) {
        final long untilNs = nowNs.get() + time.toNanos();
        while (nowNs.get() < untilNs) {
            nowNs.addAndGet(TICK.toNanos());
            coordinator.tick();
        }
    }

    /** What is answered before somebody who asks over a link would ask again. */
    private Answer answerInTime(CompletableFuture<Answer> answer) {
        for (int tick = 0; tick < 20 && !answer.isDone(); tick++) {
            pass(TICK);
        }
        return answer.getNow(null);
    }

    @Test
    void aClaimWaitsForATaskAndIsAnsweredAsSoonAsThereIsOne() {
        submit(1, Play.RENEWED);
        final AttemptId only = attemptOf(claim(1).join());
        final CompletableFuture<Answer> waits = claim(2);
        coordinator.ask(Play.doneBy(only, 1)).join();
        assertFalse(waits.isDone());
        coordinator.tick();
        assertEquals(reduce(0, 1), attemptOf(waits.getNow(null)));
    }

    @Test
    void aClaimThatFindsNothingIsToldSoInTimeAndLeavesNothingInTheLog() {
        assertInstanceOf(Answer.Nothing.class, answerInTime(claim(1)));
        assertEquals(0, replica.proposed());
    }

    @Test
    void anAttemptWhoseWorkerIsSilentGoesToAnother() {
        submit(1, Play.RENEWED);
        assertEquals(map(0, 1), attemptOf(claim(1).join()));
        pass(LEASE.minusSeconds(1));
        assertInstanceOf(Answer.Nothing.class, answerInTime(claim(2)));
        pass(Duration.ofSeconds(1));
        assertEquals(map(0, 2), attemptOf(answerInTime(claim(2))));
    }

    @Test
    void anAttemptWhoseWorkerSpeaksIsItsOwn() {
        submit(1, Play.RENEWED);
        final AttemptId only = attemptOf(claim(1).join());
        for (int second = 0; second < 3 * LEASE.toSeconds(); second++) {
            assertEquals(List.of(), renewed(only));
            assertInstanceOf(Answer.Nothing.class, answerInTime(claim(2)));
            pass(Duration.ofMillis(500));
        }
    }

    @Test
    void aLateTaskIsHandedOutTwiceWhereItsJobAsksForIt() {
        final AttemptId late = lateMapOf(new JobFlags(false, true));
        assertEquals(map(late.task(), 2), attemptOf(answerInTime(claim(3))));
    }

    @Test
    void aLateTaskIsWaitedForOtherwise() {
        lateMapOf(Play.RENEWED);
        assertInstanceOf(Answer.Nothing.class, answerInTime(claim(3)));
    }

    /** Of four maps three are done, each in a second, while the first one goes on. */
    private AttemptId lateMapOf(JobFlags flags) {
        submit(4, flags);
        final AttemptId late = attemptOf(claim(1).join());
        for (int others = 0; others < 3; others++) {
            final AttemptId other = attemptOf(claim(2).join());
            pass(Duration.ofSeconds(1));
            coordinator.ask(Play.doneBy(other, 1)).join();
        }
        return late;
    }

    @Test
    void aWorkerIsToldWhichOfItsAttemptsNobodyWants() {
        submit(1, Play.RENEWED);
        final AttemptId expired = attemptOf(claim(1).join());
        pass(LEASE);
        final AttemptId again = attemptOf(answerInTime(claim(2)));
        final AttemptId notYetSeen = map(0, 3);
        assertEquals(List.of(expired), renewed(expired, again, notYetSeen));
        coordinator.ask(new Request.Cancel(JOB)).join();
        assertTrue(renewed(again).contains(again));
    }

    @Test
    void whatDoesNotComeIntoTheLogIsTriedAgain() {
        submit(1, Play.RENEWED);
        claim(1).join();
        replica.refuse(3);
        pass(LEASE);
        assertEquals(map(0, 2), attemptOf(answerInTime(claim(2))));
        assertEquals(0, replica.refusals());
    }

    @Test
    void whatOnlyALeaderSaysIsRefusedFromOthers() {
        submit(1, Play.RENEWED);
        claim(1).join();
        assertInstanceOf(Answer.Refused.class, coordinator.ask(new Request.Expire(map(0, 1))).join());
        assertInstanceOf(Answer.Refused.class, coordinator.ask(new Request.Published(JOB, "")).join());
    }

    @Test
    void aJobThatWouldStopTheReplicasDoesNotComeIntoTheLog() {
        final Request.Submit good = Play.submit(JOB, 1, 1, Play.RENEWED);
        assertInstanceOf(Answer.Refused.class, coordinator.ask(
            new Request.Submit(JOB, -1, 3, good.flags(), good.splits(), good.spec())).join());
        assertInstanceOf(Answer.Refused.class, coordinator.ask(
            new Request.Submit(JOB, 1, 0, good.flags(), good.splits(), good.spec())).join());
        assertEquals(0, replica.proposed());
    }

    @Test
    void whoDoesNotLeadSaysWhoDoes() {
        replica.leadership = new Replica.Leadership(false, 2, "127.0.0.1:7");
        assertEquals(new Answer.NotLeader("127.0.0.1:7"), claim(1).join());
        assertEquals(new Answer.NotLeader("127.0.0.1:7"), coordinator.ask(new Request.Look(0)).join());
        assertEquals(new Answer.NotLeader("127.0.0.1:7"), coordinator.ask(new Request.Renew(1, List.of())).join());
    }

    @Test
    void whoDoesNotLeadTakesNoTaskFromAnybody() {
        submit(1, Play.RENEWED);
        claim(1).join();
        replica.leadership = new Replica.Leadership(false, 2, "");
        final int before = replica.proposed();
        pass(LEASE.multipliedBy(2));
        assertEquals(before, replica.proposed());
    }

    @Test
    void aLoneCoordinatorThatHasDiedSaysSoToWhoeverAsks() {
        start();
        final CompletableFuture<Answer> waits = claim(1);
        replica.dies = true;
        final Answer.Refused refused = assertInstanceOf(Answer.Refused.class, waits.join());
        assertTrue(refused.message().contains("no idea"), refused::message);
        assertEquals(refused, claim(2).join());
        assertEquals(refused, coordinator.ask(new Request.Look(0)).join());
        assertEquals(Optional.of(refused.message()), coordinator.failure());
        replica.dies = false;
    }

    @Test
    void whereOthersMayLeadACoordinatorThatHasDiedEndsNobodyWhoAsks() {
        replica.alone = false;
        start();
        final CompletableFuture<Answer> waits = claim(1);
        replica.dies = true;
        final Answer askOthers = new Answer.NotLeader("");
        assertEquals(askOthers, waits.join());
        assertEquals(askOthers, claim(2).join());
        assertEquals(askOthers, coordinator.ask(new Request.Look(0)).join());
        assertTrue(coordinator.failure().isPresent());
        replica.dies = false;
    }

    @Test
    void aServiceIsOverWhenItsJobsAreAndNobodyAsksAnyMore() {
        submit(1, Play.RENEWED);
        coordinator.ask(new Request.Cancel(JOB)).join();
        for (int second = 0; second < 10; second++) {
            pass(Duration.ofSeconds(1));
            assertInstanceOf(Answer.Seen.class, coordinator.ask(new Request.Look(JOB)).join());
            assertFalse(coordinator.isOver(), "somebody may not have heard of the end");
        }
        pass(Duration.ofSeconds(2));
        assertTrue(coordinator.isOver());
    }

    @Test
    void aServiceIsOverHalfAMinuteAfterItsJobsAlsoWhereSomebodyAsksForEver() {
        submit(1, Play.RENEWED);
        coordinator.ask(new Request.Cancel(JOB)).join();
        int seconds = 0;
        while (!coordinator.isOver()) {
            coordinator.ask(new Request.Look(JOB)).join();
            pass(Duration.ofSeconds(1));
            seconds++;
        }
        assertEquals(31, seconds);
    }

    @Test
    void aServiceWithoutAJobIsNotOver() {
        pass(Duration.ofMinutes(1));
        assertFalse(coordinator.isOver());
    }

    @Test
    @Tag("system")
    void otherProcessesAskOverTheLink() {
        start();
        try (RequestLink link = coordinator.serve("127.0.0.1", RequestLink.ANY_PORT);
             RemoteCoordination remote =
                 RemoteCoordination.open(List.of(link.address().toString()), Poll.PATIENCE)) {
            assertEquals(Answer.Heard.ACCEPTED, remote.ask(Play.submit(JOB, 500, 3, Play.RENEWED)).join());
            final Answer.RunMap map = assertInstanceOf(Answer.RunMap.class,
                remote.ask(new Request.Claim(worker(1), 1)).join());
            assertEquals("/in/0", map.split().file());
            final Answer.Seen seen = assertInstanceOf(Answer.Seen.class, remote.ask(new Request.Look(JOB)).join());
            assertEquals(500, seen.jobs().get(0).map().tasks());
            assertEquals("play", seen.jobs().get(0).name());
        }
    }

    @Test
    @Tag("system")
    void nobodyWhoAnswersIsSaidInOneLine() {
        final String nobody = "127.0.0.1:" + FreePorts.neighbours(1);
        try (RemoteCoordination remote = RemoteCoordination.open(List.of(nobody), Duration.ofMillis(1))) {
            final String failure = remote.ask(new Request.Look(0)).handle((answer, e) -> e.getMessage()).join();
            assertTrue(failure.contains(nobody), failure);
        }
    }

    private void submit(int maps, JobFlags flags) {
        assertEquals(Answer.Heard.ACCEPTED, coordinator.ask(Play.submit(JOB, maps, 1, flags)).join());
    }

    private CompletableFuture<Answer> claim(int who) {
        return coordinator.ask(new Request.Claim(worker(who), ++claims));
    }

    private List<AttemptId> renewed(AttemptId... running) {
        return assertInstanceOf(Answer.Renewed.class,
            coordinator.ask(new Request.Renew(1, List.of(running))).join()).stop();
    }

    /** A replica whose leadership tests decide. */
    private static final class SteeredReplica implements Replica {
        private final SingleReplica replica = new SingleReplica();
        private volatile Leadership leadership = replica.leadership();
        /** So many of the leader's own commands do not come into the log. */
        private int refusals;
        private int proposed;
        private volatile boolean dies;
        private volatile boolean alone = true;

        @Override
        public void propose(Request.Command command, Consumer<Answer> then) {
            synchronized (this) {
                proposed++;
                if (refusals > 0 && command instanceof Request.Internal) {
                    refusals--;
                    then.accept(new Answer.NotLeader(""));
                    return;
                }
            }
            replica.propose(command, then);
        }

        synchronized void refuse(int next) {
            refusals = next;
        }

        synchronized int refusals() {
            return refusals;
        }

        synchronized int proposed() {
            return proposed;
        }

        @Override
        public Jobs jobs() {
            return replica.jobs();
        }

        @Override
        public Leadership leadership() {
            if (dies) {
                throw new IllegalStateException("no idea");
            }
            return leadership;
        }

        @Override
        public int level() {
            return Levels.newest();
        }

        @Override
        public boolean isAlone() {
            return alone;
        }

        @Override
        public void close() {
            replica.close();
        }
    }
}
