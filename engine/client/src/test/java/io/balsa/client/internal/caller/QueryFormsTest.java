package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static io.balsa.client.internal.port.ScriptedMember.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.CommandId;
import io.balsa.raft.LookOutcome.Seen;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays waiting queries, long queries and the check of commands in virtual time. */
class QueryFormsTest {
    private static final long MS = 1_000_000;
    private static final int LIMIT = 4096;

    private final ScriptedPorts ports = new ScriptedPorts();
    private final ScriptedMember first = ports.members.getFirst();
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<String> computed = new ArrayList<>();

    private record Waiter(ScriptedMember member, String caller, CompletableFuture<String> future) {
    }

    @BeforeEach
    void serve() {
        ports.grant = new ClientGrant("ada", Set.of(ClientGrant.Right.QUERY, ClientGrant.Right.SUBMIT), "");
        for (final ScriptedMember member : ports.members) {
            member.queries.addWaiting("news", Codec.STRING, Codec.STRING, (caller, question) -> {
                failIf(question.equals("throw"));
                waiters.add(new Waiter(member, caller,
                    question.isEmpty() ? new CompletableFuture<>() : CompletableFuture.completedFuture(question)));
                return waiters.getLast().future;
            });
            member.queries.addLong("long", Codec.STRING, Codec.STRING, (caller, question) -> {
                failIf(question.equals("take"));
                return caller + "@" + member.index;
            }, (value, question) -> {
                failIf(question.equals("compute"));
                computed.add(question);
                return value;
            });
        }
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("planned");
        }
    }

    private void pass(long ns) {
        final CompletableFuture<Boolean> over = new CompletableFuture<>();
        ports.schedule.after(ns, () -> over.complete(true));
        assertTrue(ports.await(over).resultNow());
    }

    private CompletableFuture<Seen<byte[]>> poll(String question, long timeoutNs) {
        final CompletableFuture<Seen<byte[]>> seen =
            ports.agent.poll("news", Codec.STRING.encode(question), Reading.ANYWHERE, timeoutNs);
        pass(2 * MS);
        return seen;
    }

    private CompletableFuture<Seen<byte[]>> query(String name, String question) {
        final CompletableFuture<Seen<byte[]>> seen =
            ports.agent.query(name, Codec.STRING.encode(question), Reading.LEASE, PATIENCE_NS);
        pass(2 * MS);
        return seen;
    }

    /** Asks the first member without a ticket, as the oldest clients do. */
    private CompletableFuture<Result> ask(PortOperation operation, String name) {
        final byte[] body = QueryMessages.query(new QueryMessages.Asked(name, Reading.STALE, new byte[0]));
        final PortRequest request =
            new PortRequest(operation.number(), ScriptedMember.GROUP, OptionalLong.empty(), 0, body);
        return first.ask(ports.grant, request.encode()).thenApply(bytes -> PortAnswer.decode(bytes).result());
    }

    private void runPool() {
        while (!first.pool.isEmpty()) {
            first.pool.removeFirst().run();
        }
    }

    private static Seen<String> text(CompletableFuture<Seen<byte[]>> seen) {
        return new Seen<>(seen.resultNow().index(), Codec.STRING.decode(seen.resultNow().value()));
    }

    private void assertFails(Kind kind, String words, CompletableFuture<?> call) {
        assertEquals(kind, ports.failureOf(call));
        assertTrue(call.exceptionNow().toString().contains(words), call.exceptionNow().toString());
    }

    @Test
    void anAnswerThatIsThereTakesOneLook() {
        assertEquals(new Seen<>(10, "there"), text(poll("there", 0)));
        assertEquals(List.of(Reading.ANYWHERE), first.readings);
        assertEquals("ada", waiters.getFirst().caller);
    }

    @Test
    void aLaterAnswerHasTheIndexOfItsCommandAndOlderStatesAreRefused() {
        final CompletableFuture<Seen<byte[]>> seen = poll("", Long.MAX_VALUE);
        final List<Runnable> afterCommand = new ArrayList<>();
        first.turns = (outcome, function) -> afterCommand.add(function);
        waiters.getFirst().future.complete("fill");
        first.index = 11;
        afterCommand.forEach(Runnable::run);
        assertEquals(new Seen<>(11, "fill"), text(seen));
        first.closePort();
        assertFails(Kind.TIMEOUT, "no member", poll("there", 0));
        ports.members.getLast().index = 11;
        assertEquals(11, ports.await(poll("there", 0)).resultNow().index());
    }

    @Test
    void aQuietWaitStaysAtItsMemberAndEndsAtItsTimeout() {
        assertNull(ports.await(poll("", PATIENCE_NS)).resultNow().value());
        assertTrue(ports.schedule.now() >= PATIENCE_NS && ports.schedule.now() < PATIENCE_NS + TIMEOUT_NS);
        assertEquals(List.of(first, first, first), waiters.stream().map(Waiter::member).toList());
        assertTrue(waiters.stream().allMatch(waiter -> waiter.future.isCancelled()));
        assertEquals(0, first.metrics().requestBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"closes", "is cut off", "restores", "is dropped", "cancels", "dies"})
    void aWaitMovesOnWhenItsMember(String event) {
        final CompletableFuture<Seen<byte[]>> seen = poll("", PATIENCE_NS);
        pass(2 * TIMEOUT_NS);
        switch (event) {
            case "closes" -> first.closePort();
            case "is cut off" -> first.leaderSilenceNs = () -> TIMEOUT_NS;
            case "restores" -> first.interruptions++;
            case "is dropped" -> first.group.endWaits();
            case "cancels" -> waiters.getFirst().future.cancel(false);
            default -> ports.path = (member, answer) -> member == 0 ? null : answer;
        }
        pass(event.equals("dies") ? TIMEOUT_NS + 2 * MS : TIMEOUT_NS / 2);
        assertEquals(!event.equals("dies"), waiters.getFirst().future.isCancelled());
        assertEquals(ports.members.get(1), waiters.getLast().member);
        waiters.getLast().future.complete("fill");
        assertEquals("fill", text(seen).value());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallerThatLeavesFreesItsWait(boolean closesClient) {
        final CompletableFuture<?> seen = poll("", PATIENCE_NS);
        if (closesClient) {
            ports.agent.end("closed");
        } else {
            seen.cancel(false);
        }
        pass(TIMEOUT_NS / 8);
        assertTrue(waiters.getFirst().future.isCancelled());
        assertEquals(0, first.metrics().requestBytes());
    }

    @Test
    void waitsHaveABoundOfTheirOwnAndNoWindow() {
        final List<? extends CompletableFuture<?>> all = Stream
            .generate(() -> ports.agent.poll("news", new byte[0], Reading.LEASE, PATIENCE_NS)).limit(LIMIT).toList();
        assertEquals("prompt", text(query("echo", "prompt")).value());
        assertEquals(LIMIT, waiters.size());
        final Result refusal = ask(PortOperation.POLL, "news").resultNow();
        assertTrue(refusal.isOverloaded() && refusal.why().contains("4096 queries wait"), refusal.why());
        waiters.getFirst().future.complete("fill");
        assertEquals(1, all.stream().filter(CompletableFuture::isDone).count());
        assertFalse(ask(PortOperation.POLL, "news").isDone());
    }

    @Test
    void oneCommandEncodesBoundedAnswersAndTheOtherCallersAskAgain() {
        final String event = "x".repeat(1 << 20);
        final List<CompletableFuture<Seen<byte[]>>> all =
            Stream.generate(() -> poll("", PATIENCE_NS)).limit(12).toList();
        final List<Runnable> afterCommand = new ArrayList<>();
        first.turns = (outcome, function) -> afterCommand.add(function);
        waiters.forEach(waiter -> waiter.future.complete(event));
        first.turns = (outcome, function) -> function.run();
        assertEquals("there", text(poll("there", 0)).value());
        afterCommand.forEach(Runnable::run);
        pass(2 * MS);
        assertEquals(8, all.stream().filter(CompletableFuture::isDone).count());
        waiters.forEach(waiter -> waiter.future.complete(event));
        all.forEach(seen -> assertEquals(event, text(seen).value()));
    }

    @Test
    void aSharedFutureThatAnotherWaitHasCancelledIsNamed() {
        final CompletableFuture<String> shared = new CompletableFuture<>();
        ports.members.forEach(
            member -> member.queries.addWaiting("shared", Codec.STRING, Codec.STRING, (caller, question) -> shared));
        assertNull(ports.await(ports.agent.poll("shared", new byte[0], Reading.STALE, MS)).resultNow().value());
        assertFails(Kind.FAILED, "a new one for each call",
            ports.agent.poll("shared", new byte[0], Reading.STALE, PATIENCE_NS));
    }

    @Test
    void aBurstOfWaitsExcusesItsPortsSilenceForAWhile() {
        assertEquals("prompt", text(query("echo", "prompt")).value());
        ports.path = (member, answer) -> member == 0 ? null : answer;
        final List<? extends CompletableFuture<?>> all = Stream
            .generate(() -> ports.agent.poll("news", new byte[0], Reading.STALE, PATIENCE_NS)).limit(500).toList();
        pass(TIMEOUT_NS + 400 * MS);
        assertEquals(all.size(), waiters.size());
        pass(110 * MS);
        assertEquals(2 * all.size(), waiters.size());
    }

    @Test
    void failuresAndMistakesAreNamed() {
        final String threw = " threw java.lang.IllegalStateException: planned";
        assertFails(Kind.FAILED, "news" + threw, poll("throw", PATIENCE_NS));
        final CompletableFuture<?> failed = poll("", PATIENCE_NS);
        waiters.getFirst().future.completeExceptionally(new IllegalStateException("planned"));
        assertFails(Kind.FAILED, "news" + threw, failed);
        for (final String step : List.of("take", "compute")) {
            final CompletableFuture<?> seen = query("long", step);
            runPool();
            assertFails(Kind.FAILED, "long" + threw, seen);
        }
        assertFails(Kind.NOT_SERVED, "BalsaClient's poll", query("news", ""));
        assertFails(Kind.NOT_SERVED, "BalsaClient's query", ports.agent.poll("long", new byte[0], Reading.STALE, 0));
        ports.revokeRights();
        assertFails(Kind.FORBIDDEN, "right query", poll("", PATIENCE_NS));
    }

    @Test
    void aLongQueryKeepsTheValueAndTheIndexOfItsLook() {
        final CompletableFuture<Seen<byte[]>> seen = query("long", "");
        first.index = 11;
        pass(5 * TIMEOUT_NS);
        assertEquals(List.of(), computed);
        runPool();
        assertEquals(new Seen<>(10, "ada@10"), text(seen));
        assertEquals(List.of(Reading.LEASE), first.readings);
    }

    @Test
    void aLongQueryWhoseCallerHasLeftIsSkipped() {
        query("long", "left").cancel(false);
        final CompletableFuture<?> wanted = query("long", "wanted");
        pass(TIMEOUT_NS / 8);
        runPool();
        assertTrue(wanted.isDone());
        assertEquals(List.of("wanted"), computed);
    }

    @Test
    void longQueriesHoldTheQuotaUntilTheyAreComputed() {
        final List<CompletableFuture<Result>> all =
            Stream.generate(() -> ask(PortOperation.QUERY, "long")).limit(LIMIT).toList();
        assertTrue(ask(PortOperation.QUERY, "long").resultNow().isOverloaded());
        assertTrue(first.pool.size() <= Runtime.getRuntime().availableProcessors(), "other groups get their turns");
        runPool();
        assertTrue(all.stream().allMatch(result -> result.resultNow().status() == Result.Status.DONE));
        assertFalse(ask(PortOperation.QUERY, "long").isDone());
    }

    private CompletableFuture<SubmitOutcome<String>> submit(String command) {
        return ports
            .await(ports.agent.submit(new CommandId(77, 1), Codec.STRING.encode(command), Codec.STRING, PATIENCE_NS));
    }

    @Test
    void aCheckRefusesByReturningFalseOrByThrowing() {
        first.allows = (caller, command) -> {
            failIf(command.equals("throw"));
            return command.equals(caller);
        };
        assertFails(Kind.FORBIDDEN, "key ada lacks the right to a command", submit("bob"));
        assertFails(Kind.FORBIDDEN, "planned", submit("throw"));
        assertEquals(List.of(), first.submitted);
        assertEquals("ada", submit("ada").resultNow().orElseThrow());
    }

    @Test
    void aRefusalSaysNothingAboutAnEarlierCopy() {
        ports.path = (member, answer) -> member == 0 ? null : answer;
        ports.members.get(1).allows = (caller, command) -> false;
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED), submit("ada").resultNow());
        assertEquals(1, first.submitted.size());
    }
}
