package io.balsa.kv.cli;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Spells the bytes that would end a line or steer a terminal, as in {@code \x0a}. All others stay as they are. */
final class ControlCharacters {
    /** In UTF-8, the controls from U+0080 to U+009F are this byte and their number. */
    private static final byte UPPER_LEAD = (byte) 0xC2;
    private static final byte LAST_UPPER = (byte) 0x9F;
    private static final byte DELETE = 0x7F;

    private ControlCharacters() {
    }

    static byte[] escape(byte[] text) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream(text.length);
        for (int i = 0; i < text.length; i++) {
            if ((text[i] >= 0 && text[i] < ' ') || text[i] == DELETE || isUpper(text, i) || isUpper(text, i - 1)) {
                out.writeBytes(("\\x" + HexFormat.of().toHexDigits(text[i])).getBytes(StandardCharsets.US_ASCII));
            } else {
                out.write(text[i]);
            }
        }
        return out.toByteArray();
    }

    static String escape(String text) {
        return new String(escape(text.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }

    private static boolean isUpper(byte[] text, int at) {
        return at >= 0 && at + 1 < text.length && text[at] == UPPER_LEAD && text[at + 1] <= LAST_UPPER;
    }
}
