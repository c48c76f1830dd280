package io.balsa.raft.testkit.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Changes inputs where parsers tend to fail: numbers at the ends of their ranges, cuts, repeats and splices. */
final class Mutator {
    private static final int MAX_BYTES = 1 << 18;
    private static final byte[] NOTHING = {};

    /** The specification of this class fixes its algorithm, so a seed gives the same inputs on every JDK. */
    private final Random random;
    private final List<byte[]> words;

    Mutator(long seed, List<byte[]> words) {
        this.random = new Random(seed);
        this.words = words;
    }

    /** Returns a copy of one of these inputs with two changes on average. */
    byte[] next(List<byte[]> inputs) {
        byte[] input = pick(inputs).clone();
        do {
            input = input.length == 0 ? slice(pick(inputs)) : change(input, inputs);
        } while (random.nextBoolean());
        return input;
    }

    private byte[] change(byte[] input, List<byte[]> others) {
        final int at = random.nextInt(input.length);
        final int span = 1 + random.nextInt(Math.min(input.length - at, 1 << random.nextInt(8)));
        return switch (random.nextInt(16)) {
            case 0 -> overwrite(input, at, (byte) (input[at] ^ 1 << random.nextInt(Byte.SIZE)));
            case 1 -> overwrite(input, at, (byte) random.nextInt());
            case 2, 3 -> step(input, at);
            case 4 -> Arrays.copyOf(input, at);
            case 5 -> replace(input, at, span, NOTHING);
            case 6 -> replace(input, at, 0, repeated(input, at, span));
            case 7 -> overwrite(input, at, slice(pick(others)));
            case 8 -> replace(input, at, 0, words.isEmpty() ? slice(pick(others)) : pick(words));
            case 9 -> words.isEmpty() ? replace(input, at, 1, varint()) : replace(input, at, span, pick(words));
            case 10 -> replaceDigits(input, at);
            case 11 -> replace(input, input.length, 0, pick(others));
            default -> overwrite(input, at, binary());
        };
    }

    /** Moves the next byte that is in use by a little: most bytes of wide numbers are zero. */
    private byte[] step(byte[] input, int from) {
        int at = from;
        while (at < input.length - 1 && input[at] == 0) {
            at++;
        }
        return overwrite(input, at, (byte) (input[at] + (1 + random.nextInt(3)) * (random.nextBoolean() ? 1 : -1)));
    }

    private byte[] replaceDigits(byte[] input, int from) {
        int begin = from;
        while (begin < input.length && !Character.isDigit(input[begin])) {
            begin++;
        }
        int end = begin;
        while (end < input.length && Character.isDigit(input[end])) {
            end++;
        }
        final long number = edge(random.nextBoolean() ? Integer.SIZE : Long.SIZE);
        return replace(input, begin, end - begin, Long.toString(number).getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns a number near zero, near the greatest of this width, or near another power of two. */
    private long edge(int bits) {
        final long near = switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> 1L << bits - 1;
            default -> 1L << random.nextInt(bits);
        };
        return near + random.nextInt(3) - 1;
    }

    private byte[] binary() {
        final byte[] bytes = new byte[1 << random.nextInt(4)];
        final long number = edge(bytes.length * Byte.SIZE);
        final boolean bigEndian = random.nextBoolean();
        for (int i = 0; i < bytes.length; i++) {
            bytes[bigEndian ? bytes.length - 1 - i : i] = (byte) (number >>> i * Byte.SIZE);
        }
        return bytes;
    }

    private byte[] varint() {
        final byte[] bytes = new byte[10];
        int length = 0;
        long rest = edge(Integer.SIZE);
        for (; rest >>> 7 != 0; rest >>>= 7) {
            bytes[length++] = (byte) (rest | 0x80);
        }
        bytes[length++] = (byte) rest;
        return Arrays.copyOf(bytes, length);
    }

    /** Repeats a span a few times, and seldom by the thousand, which shows recursion and quadratic copying. */
    private byte[] repeated(byte[] input, int at, int span) {
        final byte[] bytes = new byte[Math.min(MAX_BYTES, span << random.nextInt(random.nextInt(16) == 0 ? 15 : 4))];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = input[at + i % span];
        }
        return bytes;
    }

    private byte[] slice(byte[] input) {
        final int from = random.nextInt(input.length + 1);
        return Arrays.copyOfRange(input, from, Math.min(input.length, from + (1 << random.nextInt(7))));
    }

    private byte[] pick(List<byte[]> inputs) {
        return inputs.get(random.nextInt(inputs.size()));
    }

    private static byte[] overwrite(byte[] input, int at, byte... bytes) {
        System.arraycopy(bytes, 0, input, at, Math.min(bytes.length, input.length - at));
        return input;
    }

    private static byte[] replace(byte[] input, int at, int span, byte[] bytes) {
        final byte[] changed = Arrays.copyOf(input, input.length - span + bytes.length);
        System.arraycopy(bytes, 0, changed, at, bytes.length);
        System.arraycopy(input, at + span, changed, at + bytes.length, input.length - at - span);
        return changed;
    }
}
