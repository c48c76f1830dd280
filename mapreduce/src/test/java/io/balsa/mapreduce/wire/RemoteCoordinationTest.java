package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.client.shared.HostAddresses;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who asks coordinators bears what they are like: slow, silent, gone, without a leader. */
@Tag("system")
final class RemoteCoordinationTest {
    private static final Request QUESTION = new Request.Look(0);
    private static final Answer ANSWER = new Answer.Nothing(7, false);
    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final long OURS = 0xA;
    private static final long THEIRS = 0xB;

    @TempDir
    private Path dir;
    private final ManualTimer timer = new ManualTimer();
    /** Answers each copy of a request that a {@link #holding} coordinator has got, in the order of arrival. */
    private final List<Consumer<Answer>> held = new CopyOnWriteArrayList<>();
    private final AtomicInteger served = new AtomicInteger();
    private volatile long cluster = THEIRS;

    @Test
    void aRequestTimesOutAlthoughItsTimerHasMetAFullHeap() {
        try (RequestLink silent = holding(); RemoteCoordination remote = connect(ATTEMPT.plus(ATTEMPT), silent)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            copy(0);
            timer.beforeAlarm = () -> {
                timer.beforeAlarm = () -> {};
                throw new OutOfMemoryError("Java heap space");
            };
            timer.pass(ATTEMPT);
            assertFalse(answer.isDone());
            timer.pass(ATTEMPT);
            assertEquals(CoordinatorUnavailable.class, answer.exceptionNow().getClass());
        }
    }

    @Test
    void eachOutageIsToldOnceAfterFiveSeconds() {
        final List<String> told = new CopyOnWriteArrayList<>();
        try (RequestLink silent = holding(); RemoteCoordination remote = connect(Poll.NEVER, silent)) {
            remote.onOutage(told::add);
            for (int outage = 0; outage < 2; outage++) {
                final CompletableFuture<Answer> answer = remote.ask(QUESTION);
                Consumer<Answer> last = copy(8 * outage);
                for (int second = 1; second < 8; second++) {
                    timer.pass(ATTEMPT);
                    last = copy(8 * outage + second);
                    assertEquals(second < 5 ? outage : outage + 1, told.size());
                }
                last.accept(ANSWER);
                assertAnswered(answer);
            }
        }
        assertTrue(told.getLast().endsWith("5 s; is a majority of them running there, with the same cluster key?"),
            told::toString);
    }

    @Test
    void theWaitForALostRequestEndsAndKeepsAnInterrupt() {
        Thread.currentThread().interrupt();
        final CompletionException thrown = assertThrows(CompletionException.class,
            () -> AnswerWait.join(new CompletableFuture<Answer>(), 3, Duration.ZERO));
        assertTrue(Thread.interrupted());
        assertEquals(CoordinatorUnavailable.class, thrown.getCause().getClass());
    }

    @Test
    void anAnswerThatTakesLongerThanAnAttemptIsHeard() {
        try (RequestLink slow = holding(); RemoteCoordination remote = connect(Poll.NEVER, slow)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            final Consumer<Answer> first = copy(0);
            timer.pass(ATTEMPT);
            copy(1);
            first.accept(ANSWER);
            assertAnswered(answer);
        }
    }

    @Test
    void aCoordinatorThatSaysNothingIsPassedOverAndNotAskedFirstAgain() {
        try (RequestLink silent = holding(); RequestLink leader = answering(ANSWER);
             RemoteCoordination remote = connect(Poll.NEVER, silent, leader)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            copy(0);
            timer.pass(ATTEMPT);
            assertAnswered(answer);
            assertAnswered(remote.ask(QUESTION));
            assertEquals(1, held.size());
        }
    }

    @Test
    void whoDoesNotLeadSaysWhoDoes() {
        try (RequestLink leader = answering(ANSWER);
             RequestLink follower = answering(new Answer.NotLeader(leader.address().toString()));
             RemoteCoordination remote = connect(Poll.NEVER, follower)) {
            assertAnswered(remote.ask(QUESTION));
        }
    }

    @Test
    void whoLeadsIsAskedThoughTheWordOfItComesLate() {
        try (RequestLink leader = answering(ANSWER); RequestLink slow = holding();
             RemoteCoordination remote = connect(Poll.NEVER, slow)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            timer.pass(ATTEMPT);
            refuse(0, leader.address().toString());
            passUntil(answer::isDone);
            assertAnswered(answer);
        }
    }

    @Test
    void aSilentHintKeepsNoGivenAddressFromItsTurn() {
        try (RequestLink inner = holding(); RequestLink published = answering(ANSWER);
             RequestLink follower = answering(new Answer.NotLeader(inner.address().toString()));
             RemoteCoordination remote = connect(Poll.NEVER, follower, published)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            Poll.await("the hint is followed", () -> timer.waiting() == 2 && !held.isEmpty());
            timer.pass(ATTEMPT);
            assertAnswered(answer);
        }
    }

    @Test
    void aFailureNamesTheSilentAddressOfTheLeader() {
        try (RequestLink silent = holding();
             RequestLink follower = answering(new Answer.NotLeader(silent.address().toString()));
             RemoteCoordination remote = connect(ATTEMPT, follower)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            Poll.await("the hint is followed", () -> timer.waiting() == 2 && !held.isEmpty());
            timer.pass(ATTEMPT);
            final String message = failure(answer);
            assertTrue(message.contains("a leader at " + silent.address() + ", which has not answered"), message);
        }
    }

    @Test
    void aSearchThatTimesOutLetsTheNextBeginElsewhere() {
        try (RequestLink silent = holding(); RequestLink leader = answering(ANSWER);
             RemoteCoordination remote = connect(ATTEMPT, silent, leader)) {
            final CompletableFuture<Answer> first = remote.ask(QUESTION);
            timer.pass(ATTEMPT);
            assertTrue(first.isCompletedExceptionally());
            assertAnswered(remote.ask(QUESTION));
        }
    }

    @Test
    void aFreezeOfTheAskerCountsAsOneAttempt() {
        try (RequestLink slow = holding(); RemoteCoordination remote = connect(ATTEMPT.multipliedBy(2), slow)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            timer.pass(Duration.ofDays(1));
            assertFalse(answer.isDone());
            copy(1);
            timer.pass(ATTEMPT);
            assertTrue(failure(answer).contains("has answered for 2 s"));
        }
    }

    @Test
    void whoWaitsNoMoreAsksNoMore() {
        try (RequestLink silent = holding(); RemoteCoordination remote = connect(Poll.NEVER, silent)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            copy(0);
            answer.cancel(false);
            timer.pass(ATTEMPT.multipliedBy(2));
            assertEquals(0, timer.waiting());
            assertCopies(1, remote);
        }
    }

    @Test
    void anOldWordOfWhoDoesNotLeadIsNoReasonToAskEverMoreOften() {
        try (RequestLink slow = holding(); RemoteCoordination remote = connect(ATTEMPT.multipliedBy(4), slow)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            timer.pass(ATTEMPT);
            for (int old = 0; old < 3; old++) {
                copy(old + 1);
                refuse(old, "");
                timer.pass(ATTEMPT.dividedBy(2));
                timer.pass(ATTEMPT.dividedBy(2));
            }
            assertTrue(failure(answer).contains("none of the coordinators"));
            assertCopies(4, remote);
        }
    }

    @Test
    void silenceAndTheLackOfALeaderAreToldApartInOneLineAndInTime() {
        final Duration timeout = Duration.ofMillis(300);
        try (RequestLink coordinator = holding(); RemoteCoordination remote = connect(timeout, coordinator)) {
            final CompletableFuture<Answer> unanswered = remote.ask(QUESTION);
            copy(0);
            timer.pass(timeout.minusNanos(1));
            assertFalse(unanswered.isDone());
            timer.pass(Duration.ofNanos(1));
            assertEquals("no coordinator of [" + coordinator.address() + "] has answered for 300 ms; "
                + "is a majority of them running there, with the same cluster key?", failure(unanswered));

            final CompletableFuture<Answer> refused = remote.ask(QUESTION);
            refuse(1, "");
            Poll.await("the pause after the refusal begins", () -> timer.waiting() == 2);
            timer.pass(timeout);
            assertEquals("none of the coordinators [" + coordinator.address() + "] leads, for 300 ms; "
                + "is a majority of them running, and can they reach each other? A new service needs them all",
                failure(refused));
        }
    }

    @Test
    void aHintAtAnotherClusterIsRefusedUntilTheAddressIsRight() {
        try (RequestLink leader = leader();
             RequestLink follower = answering(new Answer.NotLeader(leader.address().toString()));
             RemoteCoordination remote = connect(ATTEMPT, follower)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            Poll.await("a pause follows two attempts", () -> timer.waiting() == 3);
            timer.pass(ATTEMPT);
            assertNamesBoth(failure(answer), leader);
            assertEquals(0, served.get());

            cluster = OURS;
            assertAnswered(remote.ask(QUESTION));
        }
    }

    @Test
    void aClusterThatTakesOverACheckedAddressTakesNoRequest() {
        cluster = OURS;
        try (RequestLink leader = leader(); RequestLink given = holding();
             RequestLink own = link(RequestHandler.NONE)) {
            final ClusterLink link = new ClusterLink(own, timer, given.address()::equals);
            link.onNamed(given.address(), List.of(leader.address()), Poll.NEVER, () -> {});
            Poll.await("the id is told", () -> link.cluster().isPresent());
            link.ask(leader.address(), RequestCodec.encode(QUESTION), Poll.PATIENCE).join();
            cluster = THEIRS;
            assertNamesBoth(link.ask(leader.address(), RequestCodec.encode(QUESTION), Poll.PATIENCE)
                .handle((bytes, failure) -> String.valueOf(failure)).join(), leader);
            assertEquals(1, served.get());
        }
    }

    @Test
    void aGivenAddressLeadsToAClusterThatWasFoundedAnew() {
        try (RequestLink leader = leader();
             RequestLink follower = link((request, reply) -> ClusterEnvelope.opening(cluster,
                 jobsOnly(copy -> copy.accept(new Answer.NotLeader(leader.address().toString()))))
                 .onRequest(request, reply));
             RemoteCoordination remote = connect(Poll.NEVER, follower)) {
            assertAnswered(remote.ask(QUESTION));
            cluster = OURS;
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            passUntil(answer::isDone);
            assertAnswered(answer);
        }
    }

    @Test
    void aLearnedAddressThatTellsNoIdGetsNoRequest() {
        try (RequestLink stranger = link((request, reply) -> {
            served.incrementAndGet();
            reply.send(new byte[1]);
        }); RequestLink follower = answering(new Answer.NotLeader(stranger.address().toString()));
             RemoteCoordination remote = connect(Poll.NEVER, follower)) {
            final CompletableFuture<Answer> answer = remote.ask(QUESTION);
            Poll.await("the search ends", answer::isDone);
            assertTrue(failure(answer).startsWith(stranger.address() + " tells no cluster id"), failure(answer));
            assertEquals(1, served.get());
        }
    }

    private static void assertNamesBoth(String refusal, RequestLink foreign) {
        assertTrue(refusal.contains(foreign.address() + ", with cluster id b instead of a"), refusal);
    }

    /** Waits for the copy with this number, from 0, and returns what answers it. */
    private Consumer<Answer> copy(int number) {
        Poll.await("copy " + number + " arrives", () -> held.size() > number);
        return held.get(number);
    }

    /** Refuses a copy, and waits until the client notes the time of that. */
    private void refuse(int number, String leader) {
        final int reads = timer.reads();
        copy(number).accept(new Answer.NotLeader(leader));
        Poll.await("the refusal arrives", () -> timer.reads() > reads);
    }

    /** Counts the copies so far by a new request, which arrives behind them all. */
    private void assertCopies(int count, RemoteCoordination remote) {
        final CompletableFuture<Answer> next = remote.ask(QUESTION);
        copy(count).accept(ANSWER);
        assertAnswered(next);
    }

    private static void assertAnswered(CompletableFuture<Answer> answer) {
        Poll.await("the answer arrives", answer::isDone);
        assertEquals(ANSWER, answer.join());
    }

    private static String failure(CompletableFuture<Answer> answer) {
        assertTrue(answer.isCompletedExceptionally());
        return answer.exceptionNow().getMessage();
    }

    private RequestLink holding() {
        return coordinator(held::add);
    }

    private RequestLink answering(Answer answer) {
        return coordinator(copy -> copy.accept(answer));
    }

    private RequestLink coordinator(Consumer<Consumer<Answer>> onCopy) {
        return link(ClusterEnvelope.opening(OURS, jobsOnly(onCopy)));
    }

    /** Ignores all questions about the group, and so tells no members. */
    private static RequestHandler jobsOnly(Consumer<Consumer<Answer>> onCopy) {
        return (request, reply) -> {
            if (!GroupMessages.isQuestion(request)) {
                onCopy.accept(answer -> reply.send(AnswerCodec.encode(answer)));
            }
        };
    }

    /** Answers as a leader of {@link #cluster}, and counts its requests. */
    private RequestLink leader() {
        final RequestHandler jobs = jobsOnly(copy -> {
            served.incrementAndGet();
            copy.accept(ANSWER);
        });
        return link((request, reply) -> ClusterEnvelope.opening(cluster, jobs).onRequest(request, reply));
    }

    private void passUntil(BooleanSupplier condition) {
        Poll.await("the search ends", () -> {
            timer.pass(ATTEMPT.dividedBy(10));
            return condition.getAsBoolean();
        });
    }

    private RemoteCoordination connect(Duration timeout, RequestLink... coordinators) {
        final List<Endpoint> given = Stream.of(coordinators).map(RequestLink::address).toList();
        final HostAddresses hosts = new HostAddresses(InetAddress::getAllByName, Runnable::run, () -> 0);
        return new RemoteCoordination(new KnownCoordinators(given, hosts), timeout, link(RequestHandler.NONE), timer,
            Optional.empty());
    }

    private RequestLink link(RequestHandler handler) {
        return RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, dir, handler);
    }
}
