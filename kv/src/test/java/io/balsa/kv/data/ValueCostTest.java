package io.balsa.kv.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what collections believe they take with what a JVM measures. */
@Tag("system")
class ValueCostTest {
    private static final double TOLERANCE = 0.03;
    private static final int ELEMENTS = 20_000;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseCompressedOops", "-XX:-UseCompressedOops"})
    void smallAndLargeCollectionsCostWhatTheySay(String option) throws Exception {
        // Without buffers and dead space, the used heap is the sum of the live objects.
        final List<String> lines = Jvm.withoutFlags(ValueCostTest.class, "-Xmx128m", "-XX:+UseSerialGC", "-XX:-UseTLAB",
            "-XX:MarkSweepDeadRatio=0", option).errorsApart().run().expect(0).lines();
        assertEquals(15, lines.size());
        lines.forEach(line -> assertEquals(1, Double.parseDouble(line.split(" ", 2)[0]), TOLERANCE, line));
    }

    public static void main(String[] arguments) {
        for (final ValueType type : EnumSet.complementOf(EnumSet.of(ValueType.STRING))) {
            ratio(type, 1, 2); // loads the classes
            System.out.println(ratio(type, ELEMENTS, 1) + " small " + type);
            System.out.println(ratio(type, ELEMENTS / 100, 100) + " medium " + type);
            System.out.println(ratio(type, 1, ELEMENTS) + " large " + type);
        }
    }

    private static double ratio(ValueType type, int count, int size) {
        final Value[] values = new Value[count];
        final long before = used();
        for (int i = 0; i < count; i++) {
            values[i] = filled(type, size);
        }
        final double taken = (double) (used() - before);
        return Stream.of(values).mapToLong(Value::heapBytes).sum() / taken;
    }

    private static Value filled(ValueType type, int size) {
        if (type == ValueType.STREAM) {
            StreamValue stream = StreamValue.EMPTY;
            for (int i = 1; i <= size; i++) {
                stream = stream.with(new StreamEntry(new StreamId(i, 0), List.of(new byte[5], new byte[i % 200])));
            }
            return stream;
        }
        final List<byte[]> parts = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            parts.add(Arrays.copyOf(Decimal.format(i), 6 + i % 30));
            parts.add(SortedSetValue.scorePart(i));
        }
        return Value.of(type, parts);
    }

    private static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
