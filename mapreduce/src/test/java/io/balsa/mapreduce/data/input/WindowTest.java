package io.balsa.mapreduce.data.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Unpackers reserve the windows that their files ask for. */
public final class WindowTest {
    /** Holds the MiB of each reservation, and their negative for each release. */
    private final List<Long> changes = new ArrayList<>();

    /** Packs a text with xz, and writes a window of 2^{@code log} bytes into its block's header. */
    public static byte[] xz(String text, int log) throws IOException {
        final byte[] packed = InputKindsTest.pack(Packing.XZ, text.getBytes(UTF_8));
        packed[16] = (byte) (2 * (log - 12)); // an encoder would need ten times that window
        final CRC32 header = new CRC32();
        header.update(packed, 12, 8);
        return ByteBuffer.wrap(packed).order(ByteOrder.LITTLE_ENDIAN).putInt(20, (int) header.getValue()).array();
    }

    private static byte[] zstd(String text, int log) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new ZstdOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        final byte[] packed = bytes.toByteArray();
        packed[5] = (byte) ((log - 10) << 3);
        return packed;
    }

    private static byte[] pack(Packing packing, String text, int log) throws IOException {
        return packing == Packing.XZ ? xz(text, log) : zstd(text, log);
    }

    @ParameterizedTest
    @EnumSource(names = {"XZ", "ZSTD"})
    void aLaterPartExchangesTheWindowForALargerOneOfUpTo128MiB(Packing packing) throws IOException {
        assertEquals("abc", read(packing, pack(packing, "a", 22), pack(packing, "b", 27), pack(packing, "c", 21)));
        assertEquals(List.of(4L, -4L, 128L), changes);
    }

    @Test
    void aZstdFrameOfOneSegmentNeedsRoomForAllItsText() throws IOException {
        assertEquals(1 << 20, read(Packing.ZSTD, Zstd.compress(new byte[1 << 20])).length());
        assertEquals(List.of(1L), changes);
    }

    @ParameterizedTest
    @CsvSource({"XZ, 28, 256, xz -d", "ZSTD, 31, 2048, zstd -d --long=31"})
    void aWindowBeyondTheLimitIsNamed(Packing packing, int log, int mebibytes, String command) {
        assertEquals("it needs a window of " + mebibytes + " MiB, and the limit is 128 MiB; unpack it with '" + command
            + "', or pack it with a smaller window",
            assertThrows(IOException.class, () -> read(packing, pack(packing, "a", log))).getMessage());
    }

    /** Gives the unpacker three bytes at a time, so that every header is cut. */
    private String read(Packing packing, byte[]... parts) throws IOException {
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        List.of(parts).forEach(file::writeBytes);
        final InputStream stored = new ByteArrayInputStream(file.toByteArray()) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                return super.read(bytes, offset, Math.min(3, length));
            }

            @Override
            public int readNBytes(byte[] bytes, int offset, int length) {
                return Math.max(0, super.read(bytes, offset, length));
            }
        };
        try (InputStream text = packing.open(stored, new Window(bytes -> {
            changes.add(bytes >> 20);
            return () -> changes.add(-(bytes >> 20));
        }))) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }
}
