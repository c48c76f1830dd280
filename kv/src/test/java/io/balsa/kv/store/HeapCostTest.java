package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Random;

import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the store believes it takes is what a JVM says that it takes. */
final class HeapCostTest {
    private static final double TOLERANCE = 0.05;

    @ParameterizedTest
    @CsvSource({"-XX:+UseG1GC,40,1", "-XX:+UseG1GC,30000,2", "-XX:+UseG1GC,1048576,3", "-XX:+UseSerialGC,1048576,4",
        "-XX:-UseCompressedOops,40,5"})
    @Tag("slow")
    void theEstimateIsWithinSomePercentOfTheHeap(String option, int longestValue, long seed) throws Exception {
        final String said =
            Jvm.withoutFlags(Measured.class, "-Xmx512m", option).with(longestValue, seed).run().expect(0).output();
        final String[] figures = said.strip().split(" ");
        final double estimated = Double.parseDouble(figures[0]);
        final double taken = Double.parseDouble(figures[1]);
        assertTrue(Math.abs(estimated / taken - 1) < TOLERANCE, () -> "estimated and taken: " + said);
    }

    /** Fills a store, and replaces or removes some of it again. Of short values fewer bytes say as much. */
    static final class Measured {
        private Measured() {
        }

        public static void main(String[] arguments) {
            final int longestValue = Integer.parseInt(arguments[0]);
            final long enough = longestValue < 1_000 ? 16 << 20 : 64 << 20;
            final Random random = new Random(Long.parseLong(arguments[1]));
            KvView view = KvView.EMPTY.with(new byte[1], new byte[1]);
            final long before = used();
            while (view.heapBytes() < enough) {
                final byte[] key = Integer.toString(random.nextInt(1 << 23)).getBytes(StandardCharsets.US_ASCII);
                view = random.nextInt(10) == 0 ? view.without(key)
                    : view.with(key, new byte[random.nextInt(longestValue + 1)]);
            }
            final long taken = used() - before;
            System.out.println(view.heapBytes() + " " + taken + " " + view.map().size());
        }

        private static long used() {
            System.gc();
            System.gc();
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
    }
}
