package io.balsa.kv.resp;

import static io.balsa.kv.resp.ReplyReader.Sender.MEMBER;
import static io.balsa.kv.resp.ReplyReader.Sender.REDIS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.store.Commands;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads changed replies, and replies at their limits, as a client or a forwarding node does. */
@Tag("fuzz")
class RepliesFuzzTest {
    @SuppressWarnings("StaticAssignmentOfThrowable") // a new one for each byte would count as the reader's allocation
    private static final SocketTimeoutException STALL = new SocketTimeoutException();

    @Test
    void oneLongValueAmongShortOnesTakesNoMemoryForAThousand() throws IOException {
        final String small = "$1000\r\n" + "a".repeat(1_000) + "\r\n";
        final String reply = "*1000\r\n" + small + "$40000\r\n" + "b".repeat(40_000) + "\r\n" + small.repeat(998);
        final ReplyReader reader = new ReplyReader(new ByteArrayInputStream(Commands.bytes(reply)), MEMBER);
        final LongSummaryStatistics asked = new LongSummaryStatistics();
        reader.takeMemoryFrom(wanted -> {
            asked.accept(wanted);
            return true;
        });
        reader.next();
        assertEquals(999 * 1_024 + 40_024, asked.getMax());
    }

    @Test
    void replies() {
        Fuzzer.of("resp-replies", input -> readsAlikeInPieces(input, MEMBER))
            .refusal(ProtocolException.class).words("\r\n", "*", "$", "-", "*1\r\n", "$-1\r\n")
            .allocates(256 << 10, 128)
            .run(Stream.of("+OK\r\n+PONG\r\n", ":-12\r\n", "$5\r\nva\r\nl\r\n", "-DISKFULL OOM no room\r\n",
                "*3\r\n$1\r\na\r\n$-1\r\n$0\r\n\r\n*0\r\n").map(Commands::bytes).toList(), 1_000);
    }

    @Test
    void repliesOfRedis() {
        Fuzzer.of("redis-replies", input -> readsAlikeInPieces(input, REDIS))
            .refusal(ProtocolException.class).words("\r\n", "*", "$", "-", "*1\r\n", "$-1\r\n")
            .allocates(256 << 10, 128)
            .run(Stream.of("+zset\r\n:-2\r\n", "-NOAUTH Authentication required.\r\n",
                "*2\r\n$1\r\n0\r\n*3\r\n$1\r\na\r\n*0\r\n:7\r\n*-1\r\n").map(Commands::bytes).toList(), 1_000);
    }

    @Test
    void eachSenderHasItsFormOfErrorsAndArrays() throws IOException {
        final byte[] bytes = Commands.bytes("-OOM déjà\r\n:-9223372036854775808\r\n*2\r\n$0\r\n\r\n$-1\r\n");
        final KvReply least = new KvReply.Int(Long.MIN_VALUE);
        assertEquals(List.of(new KvReply.Failure(KvReply.Code.OOM, "déjà"), least,
            new KvReply.Values(Arrays.asList(new byte[0], null))), read(stalling(bytes), MEMBER));
        assertEquals(List.of(new KvReply.Failure(KvReply.Code.VERBATIM, "OOM déjà"), least,
            KvReply.Many.array(Commands.bulk(""), KvReply.Bulk.ABSENT)), read(stalling(bytes), REDIS));
    }

    @Test
    void aLongStringOfRedisIsCutAndTheNextItemIsWhole() throws IOException {
        final String value = "0123456789".repeat(Limits.VALUE_BYTES / 5);
        final byte[] reply = Commands.bytes("*2\r\n*1\r\n$" + value.length() + "\r\n" + value + "\r\n:1\r\n");
        final KvReply cut = Commands.bulk(value.substring(0, Limits.VALUE_BYTES + 1));
        assertEquals(List.of(KvReply.Many.array(KvReply.Many.array(cut), KvReply.Int.ONE)),
            read(new ByteArrayInputStream(reply), REDIS));
    }

    @Test
    void whatIsNotRespIsRefused() {
        for (final String reply : List.of("H", "+OK\n", ":1x\r\n", ":9223372036854775808\r\n", "$-2\r\n", "*-2\r\n",
            "$1\r\nab", "$1\r\na\rb", "*1\r\n".repeat(Limits.REPLY_DEPTH + 1))) {
            for (final ReplyReader.Sender sender : ReplyReader.Sender.values()) {
                assertThrows(ProtocolException.class, () -> read(stalling(Commands.bytes(reply)), sender), reply);
            }
        }
    }

    /** An empty piece stands for an absent value. */
    @Test
    void theAnnouncementOfASnapshot() {
        final Membership members = Membership.of(2, List.of(new Membership.Member(1, true, false, false, 5, "a:1", 0)));
        final KvReply sample = new SnapshotReply(new Snapshot(7, 2, -3, 4, 100), 9, new TreeSet<>(List.of(1, 2)),
            Optional.of(new Membership.Entry(2, members))).words();
        Fuzzer.of("snapshot-reply", input -> {
            final SnapshotReply reply =
                SnapshotReply.of(Pieces.split(input).stream().map(word -> word.length == 0 ? null : word).toList());
            assertEquals(reply, SnapshotReply.of(((KvReply.Values) reply.words()).values()));
            return true;
        }).refusal(IllegalArgumentException.class).refusal(RaftException.class, "the members of this group")
            .refusal(RaftException.class, "this group is at level")
            .allocates(64 << 10, 128).run(List.of(Pieces.join(((KvReply.Values) sample).values())), 2_000);
    }

    @Test
    void aReplyPastALimitIsRefusedBeforeTheRestIsRead() {
        final String rest = "a".repeat(1 << 20);
        for (final String begun : List.of("$" + (Limits.REPLY_BYTES + 1) + "\r\n", "*1048577\r\n", "*1\r\n*1\r\n",
            "*2\r\n:1\r\n$" + rest.length() + "\r\n", "+")) {
            final ByteArrayInputStream in = new ByteArrayInputStream(Commands.bytes(begun + rest));
            assertThrows(ProtocolException.class, () -> read(in, MEMBER), begun);
            assertTrue(rest.length() - in.available() <= 96 << 10, begun);
        }
    }

    @Test
    void aLongValueTakesMemoryInProportion() throws Exception {
        Allocation.requireLinear(4 << 20, length -> {
            final String value = "0123456789".repeat(length / 10);
            final byte[] reply = Commands.bytes("$" + value.length() + "\r\n" + value + "\r\n");
            return () -> {
                assertEquals(List.of(Commands.bulk(value)), read(new ByteArrayInputStream(reply), MEMBER));
                return null;
            };
        });
    }

    private static boolean readsAlikeInPieces(byte[] input, ReplyReader.Sender sender) throws IOException {
        final List<KvReply> replies = read(new ByteArrayInputStream(input), sender);
        assertEquals(replies, assertDoesNotThrow(() -> read(stalling(input), sender)));
        return !replies.isEmpty();
    }

    /** Gives one byte at a time, and times out before each. */
    private static InputStream stalling(byte[] bytes) {
        return new FilterInputStream(new ByteArrayInputStream(bytes)) {
            private boolean stalls;

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                stalls = !stalls;
                if (stalls) {
                    throw STALL;
                }
                return super.read(into, offset, 1);
            }
        };
    }

    private static List<KvReply> read(InputStream in, ReplyReader.Sender sender) throws IOException {
        final ReplyReader reader = new ReplyReader(in, sender);
        final List<KvReply> replies = new ArrayList<>();
        try {
            while (true) {
                try {
                    replies.add(reader.next());
                } catch (SocketTimeoutException stall) {
                    assertSame(STALL, stall);
                }
            }
        } catch (EOFException closed) {
            return replies;
        }
    }
}
