package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a port logs why a remote caller gets {@code REPLY_GONE}, once for each cause. */
final class ReplyWriterTest {
    private static final int MAX = ReplyWriter.MAX_REPLY_BYTES;

    private final Logger logger = Logger.getLogger("io.balsa.client.internal.ReplyWriter");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<Integer> lengths = new ArrayList<>();
    private final ReplyWriter<Integer> writer = new ReplyWriter<>("orders", Codec.of(length -> {
        if (length < 0) {
            throw new IllegalArgumentException("a negative length");
        }
        return new byte[length];
    }, bytes -> bytes.length));

    @BeforeEach
    void collectLines() {
        GuardedLogger.flush();
        logger.setFilter(line -> !lines.add(line.getMessage()));
    }

    @AfterEach
    void stopCollecting() {
        logger.setFilter(null);
    }

    private Reply write(long index, int length) {
        final Reply reply = writer.write(index, length, lengths::add);
        GuardedLogger.flush();
        return reply;
    }

    @Test
    void theLongestReplyIsSentWithoutAWarning() {
        assertEquals(MAX, write(7, MAX).value().length);
        assertEquals(List.of(), lines);
    }

    @Test
    void eachCauseOfALostReplyIsLoggedOnce() {
        assertSame(Reply.LOST, write(7, MAX + 1));
        assertSame(Reply.LOST, write(8, -1));
        assertSame(Reply.LOST, write(9, MAX + 2));
        assertSame(Reply.LOST, write(10, -2));
        assertEquals(List.of(MAX + 1, 0, MAX + 2, 0), lengths);
        assertEquals(List.of(
            "the reply to entry 7 of group orders exceeds the " + MAX + " bytes that a port sends:"
                + " such commands are applied, and end as REPLY_GONE at remote clients; return a shorter reply, and let"
                + " clients query the rest in parts",
            "the reply to entry 8 of group orders cannot be encoded (a negative length): such commands are applied, and"
                + " end as REPLY_GONE at remote clients; correct the reply or the port's codec of replies"),
            lines);
    }
}
