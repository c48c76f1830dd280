package io.balsa.client.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;

import io.balsa.client.ClientException.Kind;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the lines that ports from commit fcb8a450 to version 1.2.0 send. Add to these texts, and edit none. */
class ResultTextsTest {
    @ParameterizedTest
    @ValueSource(strings = {"too many commands are under way at its port", "too many queries are under way at its port",
        "too many requests are under way at its port", "64 consumers wait at its port", "it is overloaded",
        "it cannot read now: OVERLOADED", "it opened no session: Rejected[reason=OVERLOADED]",
        "it takes no commands now: Rejected[reason=OVERLOADED]", "it is overloaded: too many commands wait"})
    void overloadIsRecognizedAndProvesNoEffect(String line) {
        assertEquals(Kind.OVERLOADED, Result.elsewhere(line).kind());
        assertTrue(Result.elsewhere(line).provesNoEffect());
    }

    @ParameterizedTest
    @ValueSource(strings = {"its port is closing", "it takes no commands now: Unknown[cause=STOPPED]",
        "it has failed (it is overloaded: x), and may have taken the command"})
    void otherLinesProveNothing(String line) {
        assertFalse(Result.elsewhere(line).provesNoEffect());
    }

    @Test
    void portsWriteWhatFormerClientsRead() {
        assertEquals("its port is closing", Result.CLOSING.why());
        assertEquals("it is overloaded: too many commands wait",
            Result.notApplied("it opened no session", new SubmitOutcome.Rejected<>(Reason.OVERLOADED)).why());

        final Result forbidden = Result.forbidden("ann", "submit on group orders");
        assertEquals("key ann lacks the right submit on group orders", forbidden.why());
        assertEquals(Kind.FORBIDDEN, forbidden.kind());

        final Result rejected = Result.rejected(Reason.NO_LEADER, false);
        assertEquals("it rejects the call as NO_LEADER", rejected.why());
        assertEquals(Optional.of(Reason.NO_LEADER), rejected.rejection());
    }
}
