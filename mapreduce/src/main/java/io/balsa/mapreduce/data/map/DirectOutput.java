package io.balsa.mapreduce.data.map;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.balsa.mapreduce.BytesCodec;
import io.balsa.mapreduce.Codec;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.ReduceOutput;
import io.balsa.mapreduce.StringCodec;
import io.balsa.mapreduce.data.reduce.ReduceOutputs;
import io.balsa.mapreduce.data.scope.TaskScope;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.Run;

/**
 * Writes the pairs of a map without reduces to the map's own output, in the order of their emission. A line is
 * {@code key value}, or the key alone where the value has no bytes.
 */
final class DirectOutput implements PairStore, AutoCloseable {
    private static final byte[] SPACE = {' '};
    private static final byte[] LINE_END = {'\n'};

    private final int attempt;
    private final Codec<?> keys;
    private final Codec<?> values;
    private final ReduceOutputs file;
    private final ReduceOutput lines;

    DirectOutput(MapTask task, JobCode code, TaskScope scope) throws IOException {
        attempt = task.attempt();
        keys = code.keyCodec();
        values = code.valueCodec();
        file = new ReduceOutputs(new ReduceTask(task.jobId(), task.map(), attempt, List.of(), task.spec()), scope);
        lines = file.main();
    }

    @Override
    public void add(byte[] key, int keyOffset, int keyLength, long value) {
        write(keys, key, keyOffset, keyLength);
        lines.raw(SPACE, 0, 1);
        lines.number(value);
        lines.raw(LINE_END, 0, 1);
    }

    @Override
    public void add(byte[] key, int keyOffset, int keyLength, byte[] value, int valueOffset, int valueLength) {
        write(keys, key, keyOffset, keyLength);
        if (valueLength > 0) {
            lines.raw(SPACE, 0, 1);
            write(values, value, valueOffset, valueLength);
        }
        lines.raw(LINE_END, 0, 1);
    }

    private void write(Codec<?> codec, byte[] bytes, int offset, int length) {
        if (codec instanceof StringCodec || codec instanceof BytesCodec) {
            lines.raw(bytes, offset, length);
        } else if (codec instanceof LongCodec) {
            lines.number(LongCodec.decode(bytes, offset));
        } else {
            final byte[] text = String.valueOf(codec.decode(bytes, offset, length)).getBytes(StandardCharsets.UTF_8);
            lines.raw(text, 0, text.length);
        }
    }

    @Override
    public boolean isHolding(byte[] array) {
        return false;
    }

    @Override
    public void settle() {
        file.throwIfLost();
    }

    /** Makes the output durable, and returns it as the map's one run. Its length is checked, and it has no checksum. */
    List<Run> finish() {
        return List.of(new Run(attempt, file.finish().getFirst().bytes(), 0));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
