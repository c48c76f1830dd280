package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.Ticket;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.CommandId;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

/** Calls on sessions, against ports that refuse, and on paths that lose answers. */
class RemoteSessionsTest {
    private static final CommandId ID = new CommandId(77, 9, 3);

    private final ScriptedPorts ports = new ScriptedPorts();
    private final ScriptedMember first = ports.members.getFirst();

    private CompletableFuture<SubmitOutcome<String>> submit(byte... command) {
        return ports.agent.submit(ID, command, Codec.STRING, PATIENCE_NS);
    }

    private void assertRejected(Reason reason, CompletableFuture<?> call) {
        assertEquals(new SubmitOutcome.Rejected<>(reason), ports.await(call).join());
    }

    private void assertUnknown(Cause cause, CompletableFuture<?> call) {
        assertFalse(ports.await(call).isCompletedExceptionally(), call::toString);
        assertEquals(new SubmitOutcome.Unknown<>(cause), call.join());
    }

    private void membersAnswer(SubmitOutcome<String> outcome) {
        ports.members.forEach(member -> member.outcomes = (id, command) -> outcome);
    }

    private int openings() {
        return ports.members.stream().mapToInt(member -> member.openings).sum();
    }

    @Test
    void aRepetitionKeepsItsId() {
        ports.path = (member, answer) -> member == 2 ? answer : null;
        assertEquals(new SubmitOutcome.Applied<>(109, "x"), ports.await(submit((byte) 'x')).join());
        ports.members.forEach(member -> assertEquals(List.of(ID), member.submitted));
    }

    @Test
    void anExpiredSessionAndALostReplyAreReported() {
        for (final Cause cause : List.of(Cause.SESSION_EXPIRED, Cause.REPLY_GONE, Cause.TIMEOUT)) {
            membersAnswer(new SubmitOutcome.Unknown<>(cause));
            assertUnknown(cause, submit());
        }
        assertEquals(0, openings());
    }

    @Test
    void aCallIsRejectedWhereEveryCopyIs() {
        for (final Reason reason : List.of(Reason.NO_LEADER, Reason.DISK_FULL, Reason.TOO_LARGE, Reason.OVERLOADED)) {
            membersAnswer(new SubmitOutcome.Rejected<>(reason));
            assertRejected(reason, submit());
        }
    }

    @Test
    void aRefusalAfterALostAnswerIsUnknown() {
        ports.path = (member, answer) -> {
            ports.revokeRights();
            return member == 0 ? null : answer;
        };
        assertUnknown(Cause.STOPPED, submit());
        assertEquals(Kind.FORBIDDEN, ports.failureOf(submit()));
    }

    @Test
    void aMemberThatStopsWithTheCommandLeavesItUnknown() {
        membersAnswer(new SubmitOutcome.Rejected<>(Reason.OVERLOADED));
        first.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.STOPPED);
        assertUnknown(Cause.TIMEOUT, submit());
    }

    @Test
    void aCrashHintLeavesTheCommandUnknown() {
        membersAnswer(new SubmitOutcome.Rejected<>(Reason.TOO_LARGE));
        first.commandsHang = true;
        ports.schedule.after(ScriptedMember.TIMEOUT_NS / 10,
            () -> ports.agent.requester().onCrashHint(new Endpoint("h", 1)));
        assertUnknown(Cause.STOPPED, submit());
        assertEquals(List.of(ID), first.submitted);
    }

    @Test
    void aPortThatClosesWithTheCommandLeavesItUnknown() {
        membersAnswer(new SubmitOutcome.Rejected<>(Reason.TOO_LARGE));
        first.commandsHang = true;
        ports.schedule.after(ScriptedMember.TIMEOUT_NS / 10, first::closePort);
        assertUnknown(Cause.STOPPED, submit());
        assertEquals(List.of(ID), first.submitted);
    }

    @Test
    @SuppressWarnings("unchecked") // the future is that of a look
    void overloadAfterTheCommandWasAppliedLeavesItUnknown() {
        membersAnswer(new SubmitOutcome.Rejected<>(Reason.OVERLOADED));
        first.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.REPLY_GONE);
        first.turns = (look, function) -> ((CompletableFuture<Object>) look)
            .complete(new LookOutcome.NotReadable<>(Outcome.Reason.OVERLOADED, 0));
        assertUnknown(Cause.TIMEOUT, submit());
    }

    @Test
    void anUnreadableAnswerLeavesItUnknown() {
        ports.path = (member, answer) -> new byte[3];
        assertUnknown(Cause.STOPPED, submit());
    }

    @Test
    void badCommandsReachNoMember() {
        assertEquals(Kind.FAILED, ports.failureOf(submit((byte) 0xff)));
        assertRejected(Reason.TOO_LARGE, submit(new byte[first.config().maxCommandBytes()]));
        assertRejected(Reason.TOO_LARGE, submit(new byte[Result.MAX_BODY]));
        assertEquals(List.of(), first.submitted);
    }

    private void assertAllFail(Kind kind) {
        assertEquals(kind, ports.failureOf(ports.agent.openSession(PATIENCE_NS)));
        assertEquals(kind, ports.failureOf(submit()));
        assertEquals(kind, ports.failureOf(ports.agent.closeSession(77, PATIENCE_NS)));
    }

    @Test
    void eachCallNeedsTheRightAndAPortThatOffersIt() {
        ports.revokeRights();
        assertAllFail(Kind.FORBIDDEN);
        ports.answerAll(Result.notHere("the port does not offer operation 7"));
        assertAllFail(Kind.NOT_SERVED);
    }

    @Test
    void aGroupOfTheFirstLevelIsNotUpgraded() {
        ports.members.forEach(member -> member.leadership = new Leadership(0, 1, 0, "", 1));
        assertRejected(Reason.NOT_UPGRADED, ports.agent.openSession(PATIENCE_NS));
        assertRejected(Reason.NOT_UPGRADED, submit());
        assertRejected(Reason.NOT_UPGRADED, ports.agent.closeSession(77, PATIENCE_NS));
    }

    @Test
    void commandsUnderWayAreBoundedAndAClosingClientWaitsForThem() {
        final List<CompletableFuture<SubmitOutcome<String>>> calls =
            Stream.generate(() -> submit(new byte[1 << 20])).limit(17).toList();
        assertRejected(Reason.OVERLOADED, calls.getLast());
        final ClientAgent.Closing closing = ports.agent.closeStreams("over");
        assertRejected(Reason.STOPPED, submit());
        assertFalse(closing.answered().isDone());
        ports.agent.end("over");
        assertUnknown(Cause.STOPPED, calls.getFirst());
    }

    @Test
    void anOpeningWhoseAnswersAreLostLeavesOneSessionAtEachPort() {
        ports.path = (member, answer) -> null;
        for (int call = 0; call < 2; call++) {
            assertEquals(Kind.TIMEOUT, ports.failureOf(ports.agent.openStream(Codec.STRING, PATIENCE_NS)));
        }
        assertEquals(2 * 3, openings());
        assertUnknown(Cause.TIMEOUT, ports.agent.openSession(PATIENCE_NS));
        ports.path = (member, answer) -> answer;
        ports.await(ports.agent.openSession(PATIENCE_NS)).join().orElseThrow();
        assertEquals(3 * 3 + 1, openings(), "a later call gets a new session");
    }

    @Test
    void anOpeningIsRememberedForItsKeyAlone() {
        final byte[] request = new PortRequest(PortOperation.OPEN_STREAM.number(), ScriptedMember.GROUP,
            OptionalLong.empty(), 0, new byte[0], new Ticket(1, 1, PATIENCE_NS)).encode();
        for (final String key : List.of("one", "other", "one")) {
            first.ask(new ClientGrant(key, Set.of(ClientGrant.Right.SUBMIT), ""), request).join();
        }
        assertEquals(2, openings());
    }
}
