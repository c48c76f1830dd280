package io.balsa.mapreduce.streaming;

import java.util.HexFormat;

import io.balsa.mapreduce.ByteBuilder;
import io.balsa.mapreduce.hadoop.KeyRules;

/**
 * Writes pairs as lines that the system's {@code sort} orders by reduce and key, and passes the sorted pairs on as a
 * reducer would read them. For the task's thread.
 * <pre>
 *   plain rules:                          TAB  reduce (4 digits)  key       TAB  value
 *   other rules:  key's hash (16 digits)  TAB  reduce (4 digits)  sort key  TAB  key  separator  value
 * </pre>
 * The numbers and the {@link SortKeys sort key} are hexadecimal.
 */
final class SortLines implements Command.Output {
    private static final int DIGIT_BITS = 4;
    private static final int BYTE_DIGITS = 2;
    private static final int REDUCE_DIGITS = 4;
    private static final int HASH_DIGITS = 16;

    /** Chooses who reads each sorted pair. */
    interface Receiver {
        /**
         * Returns the command that reads the next pair.
         *
         * @param keyHash the key's {@link GivenKeys#hash}; 0 under plain rules, where a tab ends every key
         */
        Command beginPair(int reduce, long keyHash);
    }

    private final KeyRules rules;
    private final boolean plain;
    private final Receiver receiver;
    private final ByteBuilder sortKey = new ByteBuilder(1 << 6);
    private final int hashDigits;
    /** Collects a sorted line up to the end of its reduce. */
    private final byte[] header;
    private int headerLength;
    private boolean inSortKey;
    private Command reader;

    SortLines(KeyRules rules, Receiver receiver) {
        this.rules = rules;
        this.receiver = receiver;
        plain = rules.isPlain();
        hashDigits = plain ? 0 : HASH_DIGITS;
        header = new byte[hashDigits + 1 + REDUCE_DIGITS];
    }

    /** Returns the shell command that sorts such lines, and spills to its {@code TMPDIR}. */
    static String command(long memoryBytes, boolean sortValues) {
        return "LC_ALL=C exec sort -s -t '\t' -k 2,2" + (sortValues ? " -k 3" : "") + " -T \"$TMPDIR\" -S "
            + (memoryBytes >> 10) + "K";
    }

    /** Writes a line of the mapper to the sort. */
    void write(int reduce, byte[] line, int from, int keyEnd, int to, Command sort) {
        if (!plain) {
            writeNumber(GivenKeys.hash(line, from, keyEnd), HASH_DIGITS, sort);
        }
        sort.write('\t');
        writeNumber(reduce, REDUCE_DIGITS, sort);
        if (!plain) {
            sortKey.truncate(0);
            SortKeys.append(rules.order(), line, from, keyEnd, sortKey);
            for (int at = 0; at < sortKey.length(); at++) {
                writeNumber(sortKey.array()[at], BYTE_DIGITS, sort);
            }
            sort.write('\t');
        }
        final byte[] separator = rules.toReducer().bytes();
        final int value = rules.mapper().value(keyEnd, to);
        sort.write(line, from, keyEnd - from);
        sort.write(separator, 0, separator.length);
        sort.write(line, value, to - value);
        sort.write('\n');
    }

    private static void writeNumber(long number, int digits, Command sort) {
        for (int digit = digits - 1; digit >= 0; digit--) {
            sort.write(HexFormat.of().toLowHexDigit((int) (number >>> (digit * DIGIT_BITS))));
        }
    }

    @Override
    public void take(byte[] bytes) {
        for (int from = 0; from < bytes.length;) {
            if (headerLength < header.length) {
                takeHeader(bytes[from++]);
                continue;
            }
            final int end = OutputLines.indexOf(inSortKey ? '\t' : '\n', bytes, from, bytes.length);
            if (inSortKey) {
                inSortKey = end == bytes.length;
            } else if (end == bytes.length) {
                reader.write(bytes, from, end - from);
            } else {
                reader.write(bytes, from, end + 1 - from);
                headerLength = 0;
            }
            from = end + 1;
        }
    }

    private void takeHeader(byte next) {
        header[headerLength++] = next;
        if (headerLength == header.length) {
            reader = receiver.beginPair((int) number(hashDigits + 1, header.length), number(0, hashDigits));
            inSortKey = !plain;
        }
    }

    private long number(int from, int to) {
        long number = 0;
        for (int at = from; at < to; at++) {
            number = (number << DIGIT_BITS) | HexFormat.fromHexDigit(header[at]);
        }
        return number;
    }
}
