package io.balsa.mapreduce.spark;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.task.OutputFile;

/**
 * What tasks came to, beside pairs. It travels with what the task leaves behind, a map's through the shuffle and a
 * reduce's as its result, and not in Spark's accumulators: these count a task as often as it was run.
 */
record TaskReport(List<OutputFile> outputs, Counters counters, long recordsIn, long recordsOut) {
    TaskReport {
        outputs = List.copyOf(outputs);
    }

    static TaskReport sum(List<TaskReport> reports) {
        final List<OutputFile> outputs = new ArrayList<>();
        final Map<String, Long> counters = new TreeMap<>();
        for (final TaskReport report : reports) {
            outputs.addAll(report.outputs);
            report.counters.values().forEach((name, amount) -> counters.merge(name, amount, Long::sum));
        }
        return new TaskReport(outputs, Counters.of(counters),
            reports.stream().mapToLong(TaskReport::recordsIn).sum(),
            reports.stream().mapToLong(TaskReport::recordsOut).sum());
    }

    byte[] encode() throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(recordsIn);
            out.writeLong(recordsOut);
            out.writeInt(outputs.size());
            for (final OutputFile output : outputs) {
                writeText(out, output.name());
                writeText(out, output.temporary());
                out.writeLong(output.bytes());
            }
            out.writeInt(counters.values().size());
            for (final Map.Entry<String, Long> counter : counters.values().entrySet()) {
                writeText(out, counter.getKey());
                out.writeLong(counter.getValue());
            }
        }
        return bytes.toByteArray();
    }

    /** Reads what {@link #encode} wrote, from {@code offset} on. */
    static TaskReport decode(byte[] bytes, int offset) throws IOException {
        try (DataInputStream in =
            new DataInputStream(new ByteArrayInputStream(bytes, offset, bytes.length - offset))) {
            final long recordsIn = in.readLong();
            final long recordsOut = in.readLong();
            final List<OutputFile> outputs = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                outputs.add(new OutputFile(readText(in), readText(in), in.readLong()));
            }
            final TreeMap<String, Long> counters = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                counters.put(readText(in), in.readLong());
            }
            return new TaskReport(outputs, new Counters(counters), recordsIn, recordsOut);
        }
    }

    /** {@link DataOutputStream#writeUTF} ends at 65,535 bytes, and a job chooses the names of its counters. */
    private static void writeText(DataOutputStream out, String text) throws IOException {
        out.writeInt(text.length());
        out.writeChars(text);
    }

    private static String readText(DataInputStream in) throws IOException {
        return ByteBuffer.wrap(in.readNBytes(in.readInt() * Character.BYTES)).asCharBuffer().toString();
    }
}
