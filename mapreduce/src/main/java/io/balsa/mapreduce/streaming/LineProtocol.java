package io.balsa.mapreduce.streaming;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

import io.balsa.mapreduce.ByteBuilder;
import io.balsa.mapreduce.ByteGroup;
import io.balsa.mapreduce.ByteOutput;
import io.balsa.mapreduce.JobSpec;
import io.balsa.mapreduce.hadoop.KeyRules;
import io.balsa.mapreduce.hadoop.KeyRules.Cut;
import io.balsa.mapreduce.hadoop.Separator;

/**
 * Turns the lines of a job's commands into pairs, and pairs into lines. For the task's thread.
 *
 * <p>Under plain rules a pair is a line's key and value. Under all others its key is the reduce, in two bytes, and the
 * {@link SortKeys sort key}; its value is the whole line that the reducer will read. So every engine shuffles such
 * pairs as it does any others.
 */
final class LineProtocol {
    private final JobSpec spec;
    private final KeyRules rules;
    private final boolean plain;
    private final boolean identityReducer;
    private final ByteBuilder key = new ByteBuilder(1 << 6);
    private final ByteBuilder joined = new ByteBuilder(1 << 8);

    LineProtocol(JobSpec spec) {
        this.spec = spec;
        rules = spec.followsHadoop() ? KeyRules.of(spec.options()) : KeyRules.PLAIN;
        plain = rules.isPlain();
        identityReducer = spec.options().containsKey(KeyRules.IDENTITY_REDUCER);
    }

    /** Returns whether the mapper gets a tab behind this line of the input. */
    boolean lacksTab(byte[] line, int from, int to) {
        return rules.keyValueInput() && OutputLines.indexOf('\t', line, from, to) == to;
    }

    /** Cuts the output of a mapper or a combiner into lines. */
    Command.Output lines(String command, OutputLines.Receiver receiver) {
        return withLineEnds(new OutputLines(command, spec.taskMemory() / 4, receiver));
    }

    /** A job that reads raw bytes may also write them, so a carriage return is data there. */
    private Command.Output withLineEnds(Command.Output next) {
        return spec.followsHadoop() && !spec.encoding().equals(JobSpec.NO_ENCODING) ? new LineEnds(next) : next;
    }

    /** Emits a line of the mapper. Without reduces the whole line is the key, so that it reaches the output. */
    void emitMapped(byte[] line, int from, int to, ByteOutput output) {
        if (spec.reduces() > 0) {
            emit(rules.mapper(), rules.mapper(), line, from, to, output);
        } else if (rules.mapper().separator().equals(rules.toOutput())) {
            output.emit(line, from, to - from, line, to, 0);
        } else {
            joinForOutput(rules.mapper(), line, from, to);
            output.emit(Arrays.copyOf(joined.array(), joined.length()), 0, joined.length(), line, to, 0);
        }
    }

    /**
     * Emits a line of the combiner. Hadoop cuts it as a reducer's, but leaves it in the place of the mapper's pairs. So
     * it is sorted by as many fields as those were.
     */
    void emitCombined(byte[] line, int from, int to, ByteOutput output) {
        final boolean alike = rules.mapper().separator().equals(rules.reducer().separator());
        emit(rules.reducer(), alike ? rules.mapper() : rules.reducer(), line, from, to, output);
    }

    private void emit(Cut cut, Cut sorted, byte[] line, int from, int to, ByteOutput output) {
        final int keyEnd = sorted.keyEnd(line, from, to);
        if (plain) {
            final int value = cut.value(keyEnd, to);
            output.emit(line, from, keyEnd - from, line, value, to - value);
            return;
        }
        final int reduce = rules.reduceOf(line, from, keyEnd, spec.reduces());
        key.truncate(0);
        key.append(reduce >>> Byte.SIZE);
        key.append(reduce);
        SortKeys.append(rules.order(), line, from, keyEnd, key);
        join(cut, identityReducer ? rules.toOutput() : rules.toReducer(), line, from, to);
        // The output may keep a key's array for a while.
        output.emit(Arrays.copyOf(key.array(), key.length()), 0, key.length(), joined.array(), 0, joined.length());
    }

    private void join(Cut cut, Separator between, byte[] line, int from, int to) {
        final int keyEnd = cut.keyEnd(line, from, to);
        final int value = cut.value(keyEnd, to);
        joined.truncate(0);
        joined.append(line, from, keyEnd - from);
        joined.append(between.bytes(), 0, between.bytes().length);
        joined.append(line, value, to - value);
    }

    /** A line that is all key stays as it is. */
    private void joinForOutput(Cut cut, byte[] line, int from, int to) {
        join(cut, rules.toOutput(), line, from, to);
        if (cut.keyEnd(line, from, to) == to) {
            joined.truncate(to - from);
        }
    }

    /** Writes a line of the mapper to a sort by the text before the first tab, which feeds {@link #fromSort}. */
    void toSort(byte[] line, int from, int to, Command sort) {
        if (!plain) {
            key.truncate(0);
            SortKeys.append(rules.order(), line, from, rules.mapper().keyEnd(line, from, to), key);
            final byte[] hex =
                HexFormat.of().formatHex(key.array(), 0, key.length()).getBytes(StandardCharsets.US_ASCII);
            sort.write(hex, 0, hex.length);
            sort.write('\t');
        }
        join(rules.mapper(), rules.toReducer(), line, from, to);
        sort.write(joined.array(), 0, joined.length());
        sort.write('\n');
    }

    /** Writes the sorted lines to the combiner, as a reducer would get them. */
    Command.Output fromSort(Command combiner) {
        return new Command.Output() {
            private boolean inSortKey = !plain;

            @Override
            public void take(byte[] bytes) {
                for (int from = 0; from < bytes.length;) {
                    final int end =
                        plain ? bytes.length : OutputLines.indexOf(inSortKey ? '\t' : '\n', bytes, from, bytes.length);
                    if (!inSortKey) {
                        combiner.write(bytes, from, Math.min(end + 1, bytes.length) - from);
                    }
                    inSortKey ^= end < bytes.length;
                    from = end + 1;
                }
            }
        };
    }

    /** Writes the present pair of a group to the reducer. */
    void toReducer(ByteGroup group, Command reducer) {
        if (plain) {
            reducer.write(group.keyArray(), group.keyOffset(), group.keyLength());
            reducer.write('\t');
        }
        reducer.write(group.valueArray(), group.valueOffset(), group.valueLength());
        reducer.write('\n');
    }

    /** Passes the reducer's lines on to the output. Only lines that get another separator must fit in memory. */
    Command.Output fromReducer(String command, Command.Output output) {
        if (identityReducer || rules.reducer().separator().equals(rules.toOutput())) {
            return withLineEnds(output);
        }
        return withLineEnds(new OutputLines(command, spec.taskMemory() / 4, (line, from, to) -> {
            joinForOutput(rules.reducer(), line, from, to);
            joined.append('\n');
            output.take(Arrays.copyOf(joined.array(), joined.length()));
        }));
    }
}
