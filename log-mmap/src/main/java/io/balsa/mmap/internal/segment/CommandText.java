package io.balsa.mmap.internal.segment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

import org.agrona.DirectBuffer;

/**
 * Shows a logged command in one line, without the classes of the program that wrote it. A typed command is CBOR, and
 * appears in its diagnostic notation (RFC 8949, section 8). Other bytes appear in hexadecimal.
 */
public final class CommandText {
    /** The byte that may precede the CBOR of a typed command. It is not shown. */
    private static final byte EXACT_FORM = (byte) 0xE4;
    private static final byte OPEN_MAP = (byte) 0xBF;
    private static final byte END = (byte) 0xFF;
    /** CBOR's additional information for an indefinite length, and also the mask of those five bits. */
    private static final int OPEN = 31;
    /**
     * The deepest nesting that is shown as CBOR. A typed value has up to 1,000 levels, with the arrays of its optionals
     * and times between them.
     */
    private static final int MAX_DEPTH = 2_002;

    private final ByteBuffer in;
    private final StringBuilder text = new StringBuilder();

    private CommandText(byte[] bytes) {
        in = ByteBuffer.wrap(bytes);
    }

    /** Returns a command as text. Beyond {@code longest} characters, the text is cut and "..." is appended. */
    public static String of(DirectBuffer buffer, int offset, int length, int longest) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        final CommandText cbor = new CommandText(bytes);
        return cut(cbor.isTyped() ? cbor.text.toString() : hexadecimal(bytes), longest);
    }

    /** Returns {@code whole}, or its first {@code longest} characters and "...". */
    public static String cut(String whole, int longest) {
        return whole.length() <= longest ? whole : whole.substring(0, longest) + "...";
    }

    private static String hexadecimal(byte[] bytes) {
        return "h'" + HexFormat.of().formatHex(bytes) + "'";
    }

    /**
     * Decodes the bytes into {@code text}, and returns whether they are exactly one CBOR value. Up to eight bytes count
     * only if they begin with {@code EXACT_FORM} or {@code OPEN_MAP}; otherwise they are more likely a plain command
     * that holds a number.
     */
    private boolean isTyped() {
        try {
            final byte first = in.get();
            if (first != EXACT_FORM) {
                in.rewind();
            }
            item(0);
            return !in.hasRemaining() && (first == EXACT_FORM || first == OPEN_MAP || in.position() > Long.BYTES);
        } catch (BufferUnderflowException | IllegalArgumentException | StackOverflowError otherBytes) {
            return false;
        }
    }

    private void item(int depth) {
        require(depth <= MAX_DEPTH);
        final int first = Byte.toUnsignedInt(in.get());
        final int small = first & OPEN;
        final long argument = argument(small);
        switch (first >> 5) {
            case 0 -> text.append(Long.toUnsignedString(argument));
            case 1 -> text.append(~argument);
            case 2, 3 -> string(first >> 5 == 3, small, argument, depth);
            case 4 -> items("[]", small, argument, depth);
            case 5 -> items("{}", small, argument, depth);
            case 6 -> {
                text.append(argument).append('(');
                item(depth + 1);
                text.append(')');
            }
            default -> text.append(simple(small, argument));
        }
    }

    /**
     * Returns an item's argument. {@code small}, the low five bits of the item's first byte, is either the argument
     * itself or says how many bytes to read for it.
     */
    private long argument(int small) {
        return switch (small) {
            case 24 -> Byte.toUnsignedLong(in.get());
            case 25 -> Short.toUnsignedLong(in.getShort());
            case 26 -> Integer.toUnsignedLong(in.getInt());
            case 27 -> in.getLong();
            default -> small;
        };
    }

    private static String simple(int small, long bits) {
        return switch (small) {
            case 20 -> "false";
            case 21 -> "true";
            case 22 -> "null";
            case 26 -> Float.toString(Float.intBitsToFloat((int) bits));
            case 27 -> Double.toString(Double.longBitsToDouble(bits));
            default -> throw new IllegalArgumentException("no typed value");
        };
    }

    private void string(boolean isText, int small, long length, int depth) {
        if (small == OPEN) { // a long one, in chunks
            items("()", small, length, depth);
            return;
        }
        require(length >= 0 && length <= in.remaining());
        final byte[] bytes = new byte[(int) length];
        in.get(bytes);
        if (!isText) {
            text.append(hexadecimal(bytes));
            return;
        }
        text.append('"');
        for (final char letter : new String(bytes, UTF_8).toCharArray()) {
            if (Character.isISOControl(letter)) { // they would end the line, or steer a terminal
                text.append("\\u").append(HexFormat.of().toHexDigits(letter));
            } else {
                text.append(letter == '"' || letter == '\\' ? "\\" : "").append(letter);
            }
        }
        text.append('"');
    }

    private void items(String brackets, int small, long count, int depth) {
        text.append(brackets.charAt(0));
        for (long done = 0; small == OPEN ? !skipsEnd() : done < count; done++) {
            text.append(done == 0 ? "" : ", ");
            item(depth + 1);
            if (brackets.equals("{}")) {
                text.append(": ");
                item(depth + 1);
            }
        }
        text.append(brackets.charAt(1));
    }

    /** Consumes the next byte if it is {@code END}, and tells whether it was. */
    private boolean skipsEnd() {
        require(in.hasRemaining());
        final boolean ends = in.get(in.position()) == END;
        in.position(in.position() + (ends ? 1 : 0));
        return ends;
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException("no typed value");
        }
    }
}
