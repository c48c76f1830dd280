package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.balsa.harness.Jvm;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays entries without an allowance under a heap that copies of their kept replies would not fit. */
@Tag("system")
final class OldRepliesTest {
    private final KvStateMachine machine = new KvStateMachine();
    private long index;
    private long lastClient;

    @Test
    void keptRepliesShareTheirElements() throws Exception {
        replayInASmallHeap("some");
    }

    @Test
    @Tag("slow")
    void soDoThoseOfEveryKindOfListing() throws Exception {
        replayInASmallHeap("others");
    }

    private static void replayInASmallHeap(String which) throws Exception {
        Jvm.withFlags(OldRepliesTest.class, "-Xmx40m", "-XX:+UseG1GC").with(which).run().expect(0);
    }

    public static void main(String[] arguments) {
        final OldRepliesTest test = new OldRepliesTest();
        test.fill();
        if (arguments[0].equals("some")) {
            test.replaySome();
        } else {
            test.replayOthers();
        }
    }

    private void fill() {
        final String item = " " + "x".repeat(64);
        machine.onTime(++index, 1_800_000_000_000L);
        inNewSession("SADD one" + item, 1);
        inNewSession("SADD s" + item, 1);
        for (int i = 0; i < 10; i++) {
            inNewSession("RPUSH l" + item.repeat(10_000), 1);
        }
        for (int i = 0; i < 500; i++) {
            inNewSession("SADD s " + i + "x".repeat(60), 1);
            inNewSession("HSET h " + i + "x".repeat(60) + item, 1);
            inNewSession("ZADD z 1 " + i % 128 + "x".repeat(60), 1);
        }
    }

    private void replaySome() {
        for (final String line : List.of("SRANDMEMBER one -100000", "LRANGE l 0 -1")) {
            for (int i = 0; i < 6; i++) {
                assertEquals(100_000, ((KvReply.Values) inNewSession(line, 1)).values().size());
            }
        }
        for (final String line : List.of("SMEMBERS s", "HGETALL h")) {
            for (int i = 0; i < 8; i++) {
                assertEquals(line.endsWith("s") ? 501 : 1_000, ((KvReply.Many) inNewSession(line, 120)).items().size());
            }
        }
    }

    private void replayOthers() {
        for (int i = 0; i < 50; i++) { // strings that no reply holds any more must go
            final List<String> echoes = new ArrayList<>();
            for (int j = 0; j < 10_000; j++) {
                echoes.add("GETSET k " + (i * 10_000 + j) + "x".repeat(56));
            }
            assertInstanceOf(KvReply.Many.class,
                apply(Commands.execute(lastClient, i + 2, i + 1, transaction(echoes, 1))));
        }
        for (final String line : List.of("LPOP c 100000", "RPOP c 100000", "LMPOP 1 c RIGHT COUNT 100000")) {
            keepAsMuchAsSessionsMay(1, "COPY l c", line);
        }
        for (final String line : List.of("HKEYS h", "HVALS h", "HRANDFIELD h 500", "SUNION s s", "SINTER s s",
            "SDIFF s none", "SSCAN s 0 COUNT 500", "ZRANGE z 0 -1", "ZUNION 1 z")) {
            keepAsMuchAsSessionsMay(line.startsWith("Z") ? 480 : 120, line);
        }
        keepAsMuchAsSessionsMay(100, "COPY s c", "SPOP c 500");
        keepAsMuchAsSessionsMay(3_000, "LRANGE l 0 19");
        keepAsMuchAsSessionsMay(15_000, "LINDEX l 0");
    }

    /** Copies of these replies would take more than the whole heap. */
    private void keepAsMuchAsSessionsMay(int times, String... lines) {
        for (long bytes = 0; bytes < Sessions.Bounds.DEFAULT.totalReplyBytes();) {
            final KvReply.Many replies = inNewSession(List.of(lines), times);
            assertFalse(replies.items().getLast() instanceof KvReply.Failure);
            bytes += replies.keptBytes();
        }
    }

    private KvReply inNewSession(String line, int times) {
        return inNewSession(List.of(line), times).items().getFirst();
    }

    private KvReply.Many inNewSession(List<String> lines, int times) {
        lastClient = ((KvReply.Int) apply(Commands.open())).value();
        return (KvReply.Many) apply(Commands.execute(lastClient, 1, 0, transaction(lines, times)));
    }

    private static Command transaction(List<String> lines, int times) {
        final List<List<byte[]>> once =
            lines.stream().map(line -> RandomWords.bytes(List.of(line.split(" ")))).toList();
        return new Transaction(List.of(), Collections.nCopies(times, once).stream().flatMap(List::stream).toList())
            .command();
    }

    private KvReply apply(DirectBuffer entry) {
        return machine.apply(++index, 1, entry, 0, entry.capacity());
    }
}
