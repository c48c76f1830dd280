package io.balsa.aeron.internal.seal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hands changed datagrams to both ends of a session. It opens no socket. */
@Tag("fuzz")
class DatagramsFuzzTest {
    @Test
    void changedDatagramsDeliverNothingAndLeaveTheSessionWorking() {
        Fuzzer.prepared("datagrams", input -> {
            final GatePair pair = connected();
            return () -> {
                Pieces.split(input).stream().filter(datagram -> datagram.length <= Envelope.MAX_LENGTH)
                    .forEach(pair::injectAtBothEnds);
                pair.exchange("b");
                assertEquals(List.of("a", "re a", "b", "re b"), pair.delivered);
                return true;
            };
        }).allocates(64 << 10, 256).run(List.of(Pieces.join(connected().recorded)), 300);
    }

    private static GatePair connected() {
        final GatePair pair = new GatePair(Session.KEY_BUDGET);
        pair.exchange("a");
        return pair;
    }
}
