package io.balsa.client.internal.port;

import static io.balsa.aeron.shared.ClientGrant.WITHOUT_KEYS;
import static io.balsa.client.internal.port.ScriptedMember.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.raft.CommandId;
import io.balsa.raft.PortMetrics;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

class RequestCountsTest {
    private final ScriptedMember member = new ScriptedMember(5, Codec.STRING);

    private CompletableFuture<byte[]> submit(ClientGrant grant, String group, byte... command) {
        return member.ask(grant, new PortRequest(PortOperation.SUBMIT_ONCE.number(), group, OptionalLong.empty(), 0,
            StreamMessages.batch(new StreamMessages.Batch(new CommandId(77, 1), List.of(command)))).encode());
    }

    @Test
    void eachRefusalCountsForItsReason() {
        submit(WITHOUT_KEYS, GROUP).join();
        submit(WITHOUT_KEYS, "other").join();
        member.ask(WITHOUT_KEYS, new byte[1]).join();
        submit(WITHOUT_KEYS, GROUP, (byte) 0xff).join();
        assertEquals(new PortMetrics(0, 0, 2, 2, 0, 0, 0, 1, 0), member.metrics());
        submit(new ClientGrant("guest", Set.of(ClientGrant.Right.QUERY), ""), GROUP).join();
        for (final Reason reason : List.of(Reason.OVERLOADED, Reason.OVERLOADED, Reason.NO_LEADER)) {
            member.outcomes = (id, command) -> new SubmitOutcome.Rejected<>(reason);
            submit(WITHOUT_KEYS, GROUP).join();
        }
        assertEquals(new PortMetrics(0, 0, 2, 6, 0, 2, 1, 1, 1), member.metrics());
    }

    @Test
    void commandsUnderWayShowAsBytesAndTakeHalfOfMaxPendingAtMost() {
        member.commandsHang = true;
        for (int left = member.config().maxPending() / 2; left >= 0; left--) {
            if (submit(WITHOUT_KEYS, GROUP).isDone()) {
                break;
            }
        }
        assertEquals(1, member.metrics().overloaded());
        assertTrue(member.metrics().requestBytes() > 0);
        member.futures.forEach(outcome -> outcome.complete(new SubmitOutcome.Applied<>(1, "")));
        assertEquals(0, member.metrics().requestBytes());
    }
}
