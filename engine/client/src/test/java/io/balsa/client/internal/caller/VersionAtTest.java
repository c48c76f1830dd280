package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalInt;
import java.util.Set;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.Result;
import org.junit.jupiter.api.Test;

/** Asks for the version of an entry at members that lag, lack it or are too old. */
class VersionAtTest {
    private final ScriptedPorts ports = new ScriptedPorts();

    private OptionalInt versionAt(long index) {
        return ports.await(ports.agent.versionAt(index, PATIENCE_NS)).join();
    }

    @Test
    void aMemberCatchesUpBeforeItGivesUp() {
        ports.members.forEach(member -> member.versions =
            index -> member.readings.isEmpty() || index > 7 ? OptionalInt.empty() : OptionalInt.of(3));
        assertEquals(OptionalInt.of(3), versionAt(7));
        assertEquals(OptionalInt.empty(), versionAt(8));
    }

    @Test
    void anotherMemberAnswersForOneThatHasOnlyASnapshot() {
        ports.members.get(2).versions = index -> OptionalInt.of(1);
        ports.grant = new ClientGrant("consumer", Set.of(ClientGrant.Right.FEED), "");
        assertEquals(OptionalInt.of(1), versionAt(7));
    }

    @Test
    void refusalsAreNoAnswer() {
        ports.revokeRights();
        assertEquals(Kind.FORBIDDEN, ports.failureOf(ports.agent.versionAt(7, PATIENCE_NS)));
        ports.answerAll(Result.notHere("the port does not offer operation 10 for group tally"));
        assertEquals(Kind.NOT_SERVED, ports.failureOf(ports.agent.versionAt(7, PATIENCE_NS)));
    }
}
