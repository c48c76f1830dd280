package io.balsa.cli.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;

import io.balsa.admin.StatusAnswer;
import org.junit.jupiter.api.Test;

final class PortPollTest {
    @Test
    void anUnknownNameAndARefusalAreToldFromSilence() {
        final StatusAnswer silent = new StatusAnswer.Unreachable("silent");
        final List<StatusAnswer> answers =
            List.of(new StatusAnswer.Answered("a:1", "{}"), new StatusAnswer.Unreachable("deleted"), silent, silent);
        assertEquals(
            List.of("b:1: deleted", "c:1: silent",
                "typo:1: the name does not resolve; check --cluster and the name server"),
            new PortPoll.Polled(List.of("a:1", "b:1", "c:1", "typo:1"), answers, Set.of("typo")).failures());
    }
}
