package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.CommandId;
import io.balsa.raft.Leadership;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The group is at version 0, and the command "new" needs version 1. */
class EarlyCommandsTest {
    private static final SubmitOutcome<String> EARLY = new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED);
    private static final SubmitOutcome<String> BEHIND = new SubmitOutcome.Rejected<>(Reason.STOPPED);

    private final ScriptedPorts ports = new ScriptedPorts();
    private final List<CompletableFuture<SubmitOutcome<String>>> outcomes = new ArrayList<>();
    private StreamAgent<String> stream;

    @BeforeEach
    void openStream() {
        for (final ScriptedMember member : ports.members) {
            member.isEarly = "new"::equals;
            member.versions = index -> OptionalInt.of(0);
        }
        stream = ports.await(ports.agent.openStream(Codec.STRING, PATIENCE_NS)).join();
    }

    private void sendBatch(String... commands) {
        Stream.of(commands).map(Codec.STRING::encode)
            .forEach(command -> outcomes.add(stream.submit(command, Duration.ofNanos(PATIENCE_NS))));
        ports.agent.doWork();
    }

    private void assertOutcomes(Object... expected) {
        assertEquals(List.of(expected), outcomes.stream().map(outcome -> ports.await(outcome).join())
            .map(end -> end instanceof SubmitOutcome.Applied<String> applied ? applied.reply() : end).toList());
        assertTrue(stream.failure().orElseThrow().contains(ScriptedMember.EARLY), stream.failure().orElseThrow());
    }

    @Test
    void theFirstPortsRejectionOfANamedCommandIsFinal() {
        assertEquals(EARLY, ports.await(
            ports.agent.submit(new CommandId(77, 1), Codec.STRING.encode("new"), Codec.STRING, PATIENCE_NS)).join());
        assertEquals(1, ports.members.stream().mapToInt(member -> member.submitted.size()).sum());
        assertTrue(ports.members.stream().allMatch(member -> member.closed.isEmpty()));
    }

    @Test
    void aStreamEndsInTheMiddleOfABatch() {
        sendBatch("a", "b", "new", "c");
        assertOutcomes("a", "b", EARLY, BEHIND);
    }

    @Test
    void aStreamEndsOnlyOnceTheEarlierBatchesAreAnswered() {
        final int[] answers = {0};
        ports.path = (member, answer) -> answers[0]++ == 0 ? null : answer;
        sendBatch("a");
        sendBatch("new");
        assertOutcomes("a", EARLY);
    }

    @Test
    void aLaterBatchThatFindsTheSessionClosedHidesNoRejection() {
        ports.members.forEach(
            member -> member.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.SESSION_EXPIRED));
        final int[] refusals = {0};
        ports.path = (member, answer) -> PortAnswer.decode(answer).result().status() == Result.Status.REFUSED
            && refusals[0]++ == 0 ? null : answer;
        sendBatch("new");
        sendBatch("a");
        assertOutcomes(EARLY, BEHIND);
    }

    @Test
    void theOutcomeIsUnknownIfARaiseCameBeforeTheSessionsEnd() {
        ports.members.forEach(member -> member.versions = index -> OptionalInt.of(1));
        sendBatch("new");
        assertOutcomes(new SubmitOutcome.Unknown<>(Cause.STOPPED));
    }

    @Test
    void theOutcomeIsUnknownIfTheSessionStaysOpen() {
        ports.members.forEach(member -> member.leadership = new Leadership(0, 1, 0, "", Levels.ORDERED_COMMANDS));
        sendBatch("new");
        assertOutcomes(new SubmitOutcome.Unknown<>(Cause.STOPPED));
    }
}
