package io.balsa.aeron.internal.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

import io.aeron.protocol.HeaderFlyweight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts runs of the datagrams that the last release has sent, and of made ones. */
class RunReaderTest {
    private static final int SEEDS = Integer.getInteger("seeds", 500);
    private static final InetSocketAddress SOURCE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    private List<byte[]> waiting = List.of();
    private final RunReader reader = new RunReader(into -> {
        into.put(JoiningCard.join(waiting));
        return SOURCE;
    });

    @ParameterizedTest
    @ValueSource(strings = {"4245c61a/unsealed", "4245c61a/sealed"})
    void intactDatagramsComeOutAsSentInAnyOrder(String name) throws IOException {
        final List<byte[]> datagrams = new ArrayList<>(recorded(name));
        for (int seed = 0; seed < SEEDS; seed++) {
            for (final List<byte[]> run : JoiningCard.runs(datagrams)) {
                assertEquals(wrapped(run), cut(run), "seed " + seed);
            }
            Collections.shuffle(datagrams, new Random(seed));
        }
    }

    /** The tag guards sealed pieces, so only unsealed data could mislead Aeron. */
    @Test
    void amongForeignAndDamagedDatagramsOnlySentDataComesOut() throws IOException {
        final List<byte[]> unsealed = recorded("4245c61a/unsealed");
        final List<byte[]> sealed = recorded("4245c61a/sealed");
        final List<ByteBuffer> sent = wrapped(unsealed);
        long delivered = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed);
            final List<byte[]> mixed = new ArrayList<>(unsealed);
            for (int i = 0; i < 5; i++) {
                mixed.add(random.nextInt(mixed.size()), sealed.get(random.nextInt(sealed.size())));
            }
            for (final List<byte[]> run : JoiningCard.runs(JoiningCard.disturb(mixed, random))) {
                final List<ByteBuffer> data = cut(run).stream().filter(RunReaderTest::isData).toList();
                assertTrue(sent.containsAll(data), "seed " + seed);
                delivered += data.size();
            }
        }
        assertTrue(delivered > (long) SEEDS * sent.size() / 2, delivered + " datagrams came out");
    }

    @Test
    void aDamagedLengthSwallowsNoNeighbour() {
        final List<byte[]> run = List.of(frame(0, 64, 1), frame(64, 64, 2), frame(128, 64, 3), frame(192, 64, 4));
        for (final int claimed : new int[] {-64, 0, 32, 96, 128, 192, 256, Integer.MAX_VALUE}) {
            ByteBuffer.wrap(run.get(1)).order(LITTLE_ENDIAN).putInt(claimed);
            assertEquals(List.of(EMPTY), cut(run), "length " + claimed);
        }
    }

    @Test
    void aStaleNumberOfAnInnerFrameBeginsNoDatagram() {
        final List<byte[]> run = List.of(joined(frame(0, 64, 9), frame(64, 64, 3), frame(128, 64, 9)),
            frame(192, 64, 10));
        assertEquals(wrapped(run), cut(run));
    }

    @Test
    void aPayloadThatLooksLikeDatagramsStaysWhole() throws IOException {
        final byte[] outer = frame(0, 224, 1);
        ByteBuffer.wrap(outer).position(64).put(frame(64, 64, 2)).put(recorded("4245c61a/sealed").getFirst());
        assertEquals(List.of(ByteBuffer.wrap(outer)), cut(List.of(outer)));
    }

    @Test
    void unnumberedDatagramsOfTheOldestVersionsStayJoinedOnlyWithoutAGap() {
        final List<byte[]> whole = List.of(frame(0, 64, 0), frame(64, 64, 0));
        assertEquals(List.of(JoiningCard.join(whole)), cut(whole));
        final List<byte[]> gapped = List.of(frame(0, 64, 0), frame(128, 64, 0));
        assertEquals(wrapped(gapped), cut(gapped));
    }

    @Test
    void reportsStayWithTheDataBehindThem() {
        final byte[] report = ByteBuffer.allocate(CarriedReports.LENGTH).order(LITTLE_ENDIAN)
            .putInt(CarriedReports.LENGTH).putShort((short) 0).putShort((short) HeaderFlyweight.HDR_TYPE_EXT).array();
        final List<byte[]> run = List.of(joined(report, report, frame(0, 64, 1)), frame(64, 224, 2),
            joined(report, frame(288, 64, 3)));
        assertEquals(wrapped(run), cut(run));
    }

    private List<ByteBuffer> cut(List<byte[]> run) {
        waiting = run;
        final List<ByteBuffer> pieces = new ArrayList<>();
        do {
            assertEquals(SOURCE, reader.next(buffer));
            pieces.add(ByteBuffer.allocate(buffer.position()).put(buffer.flip()).flip());
        } while (reader.hasMore());
        return pieces;
    }

    private static boolean isData(ByteBuffer piece) {
        final int type = ReturnFrames.type(piece, 0, piece.limit());
        return type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD;
    }

    private static byte[] frame(int termOffset, int length, long number) {
        return ByteBuffer.allocate(length).order(LITTLE_ENDIAN).putInt(length).putShort((short) 0)
            .putShort((short) HeaderFlyweight.HDR_TYPE_DATA).putInt(termOffset).putInt(5).putInt(6).putInt(7)
            .putLong(number).array();
    }

    private static byte[] joined(byte[]... frames) {
        return JoiningCard.join(List.of(frames)).array();
    }

    private static List<ByteBuffer> wrapped(List<byte[]> datagrams) {
        return datagrams.stream().map(ByteBuffer::wrap).toList();
    }

    private static List<byte[]> recorded(String name) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", name + ".txt")).stream()
            .map(HexFormat.of()::parseHex).toList();
    }
}
