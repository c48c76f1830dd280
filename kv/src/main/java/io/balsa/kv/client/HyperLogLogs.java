package io.balsa.kv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;

/** Recognises a HyperLogLog, which Redis stores and reports as a string. */
final class HyperLogLogs {
    private static final String MAGIC = "HYLL";
    private static final int HEADER_BYTES = 16;
    /** The magic, dense or sparse, three unused bytes, and the cached count. */
    private static final Pattern HEADER = Pattern.compile(MAGIC + "[\\x00\\x01]\\x00{3}.{8}", Pattern.DOTALL);

    private HyperLogLogs() {
    }

    /** Tells whether a dump has the magic near its start. Compression keeps it, since nothing precedes it. */
    static boolean mayBeIn(byte[] dump) {
        final String start = start(dump);
        return start.startsWith("\0") && start.contains(MAGIC); // type 0 is a string
    }

    static boolean isOne(byte[] value) {
        return HEADER.matcher(start(value)).matches();
    }

    private static String start(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, HEADER_BYTES), ISO_8859_1);
    }
}
