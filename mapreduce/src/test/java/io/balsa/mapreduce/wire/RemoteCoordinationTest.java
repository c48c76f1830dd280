package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestHandler;
import io.balsa.aeron.RequestLink;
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

    @TempDir
    private Path dir;
    private final ManualTimer timer = new ManualTimer();
    /** Answers each copy of a request that a {@link #holding} coordinator has got, in the order of arrival. */
    private final List<Consumer<Answer>> held = new CopyOnWriteArrayList<>();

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
            timer.pass(ATTEMPT);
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
                + "is a majority of them running, and can they reach each other?", failure(refused));
        }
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
        return link((request, reply) -> {
            if (!GroupMessages.isQuestion(request)) { // as an older coordinator, which names no members
                onCopy.accept(answer -> reply.send(AnswerCodec.encode(answer)));
            }
        });
    }

    private RemoteCoordination connect(Duration timeout, RequestLink... coordinators) {
        final List<Endpoint> given = Stream.of(coordinators).map(RequestLink::address).toList();
        final HostAddresses hosts = new HostAddresses(InetAddress::getAllByName, Runnable::run, () -> 0);
        return new RemoteCoordination(new KnownCoordinators(given, hosts), timeout, link(RequestHandler.NONE), timer);
    }

    private RequestLink link(RequestHandler handler) {
        return RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, dir, handler);
    }
}
