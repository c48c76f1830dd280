package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.sun.management.ThreadMXBean;
import io.balsa.harness.Poll;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborInput;
import io.balsa.typed.internal.codec.CodecInsides;
import io.balsa.typed.internal.codec.RecordShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A compiled record behaves as one that is reached by reflection, and allocates less. */
class CompiledRecordTest {
    private record Empty() {}

    @SuppressWarnings("ArrayRecordComponent") // compared by its bytes
    private record All(boolean z, byte b, short s, char c, int i, long j, float f, double d, Long box, Empty empty,
                       Optional<String> maybe, String... rest) {}

    record Wide(long b, long s, long c, long i) {}

    record Before(long first, long second, long third) {}

    record After(long second, long first, int added, @JsonAlias("third") long renamed) {}

    record Changing(long first, float sign, String text, List<Integer> sorted) {
        Changing {
            if (first < 0) {
                throw new AssertionError("negative");
            }
            first *= 2;
            sign = sign == 0 ? -sign : sign;
            text = text.repeat(2);
            if (sorted != null) {
                sorted.sort(null);
            }
        }
    }

    record Chain(Chain next) {}

    record Chains(List<Chain> all) {}

    record Tagged(List<String> tags) {
        Tagged {
            tags = new UniqueList(tags);
        }
    }

    private static final class UniqueList extends ArrayList<String> implements Set<String> {
        private static final long serialVersionUID = 1L;

        UniqueList(List<String> elements) {
            super(elements.stream().distinct().toList());
        }
    }

    @Test
    void everyKindOfComponentHasTheSameBytesAndErrors() {
        final BothCodecs<All> both = new BothCodecs<>(All.class);
        both.compareSamples(100, new SplittableRandom(1));
        for (final Wide wide : List.of(new Wide(128, 0, 0, 0), new Wide(0, -32_769, 0, 0), new Wide(0, 0, -1, 0),
            new Wide(0, 0, 0, 1L << 31))) {
            assertContains("out of the range", both.read(RecordCodec.of(Wide.class).encodeExact(wide)));
        }
    }

    @Test
    void anotherOrderAndAnAliasAreRead() {
        final BothCodecs<After> both = new BothCodecs<>(After.class);
        assertEquals(both.write(new After(2, 1, 0, 3)), both.read(bytesOf(new Before(1, 2, 3))));
        assertEquals(both.write(new After(2, 0, 0, 3)), both.read(bytesOf(new Before(0, 2, 3))));
    }

    @Test
    void aConstructorThatChangesOrRefusesIsNamed() {
        final BothCodecs<Changing> both = new BothCodecs<>(Changing.class);
        assertContains("Changing.first would not", both.write(new Changing(1, 1, "", null)));
        assertContains("Changing.sign would not", both.write(new Changing(0, 0, "", null)));
        assertContains("Changing.text would not", both.write(new Changing(0, 1, "a", null)));
        assertContains("refuses its components", both.write(new Changing(Long.MAX_VALUE, 1, "", null)));
        assertContains("refuses its components", both.read(bytesOf(new Before(-1, 0, 0))));
        assertContains("has no component second", both.read(bytesOf(new Before(-1, 1, 0))));

        final Changing sorting = new Changing(0, Float.NaN, "", new ArrayList<>(List.of(3, 2)));
        assertContains("9f0203ff", both.write(sorting));
        sorting.sorted().add(1);
        assertContains("Changing.sorted would not", both.write(sorting));
        assertEquals(List.of(2, 3, 1), sorting.sorted());
    }

    @Test
    void aListThatIsAlsoASetIsWritten() {
        assertContains("9f6161ff", new BothCodecs<>(Tagged.class).write(new Tagged(List.of("a"))));
    }

    @Test
    void theDeepestValueComesBackAndADeeperOneIsRefused() {
        final BothCodecs<Chain> both = new BothCodecs<>(Chain.class);
        Chain chain = null;
        for (int depth = 0; depth < Cbor.MAX_DEPTH; depth++) {
            chain = new Chain(chain);
        }
        assertEquals(both.write(chain), both.read(RecordCodec.of(Chain.class).encodeExact(chain)));
        assertContains("nested more than", both.write(new Chain(chain)));
    }

    @Test
    @SuppressWarnings("unchecked") // the wrong element is the subject
    void anElementOfAnotherTypeIsRefused() {
        final List<?> wrong = List.of("text");
        assertContains("cannot be written", new BothCodecs<>(Chains.class).write(new Chains((List<Chain>) wrong)));
    }

    @Test
    @Tag("system")
    void aRecordInFrequentUseIsCompiledAndThenAllocatesOnlyItself() {
        final RecordCodec<Before> codec = RecordCodec.of(Before.class);
        final RecordShape shape = codec.records().getFirst();
        bytesForEachReading(codec, CodecInsides.USES_BEFORE_COMPILING - 1);
        assertFalse(CodecInsides.isCompiled(shape));
        bytesForEachReading(codec, 1);
        Poll.await("the compiled record", () -> CodecInsides.isCompiled(shape));
        bytesForEachReading(codec, 1_000); // links the handles
        final long bytes = bytesForEachReading(codec, 10_000);
        assertTrue(bytes <= 48, bytes + " bytes for a record of 40");
    }

    private static long bytesForEachReading(RecordCodec<Before> codec, int count) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final byte[] bytes = bytesOf(new Before(1_000, 2_000, 3_000));
        final CborInput reader = new CborInput();
        final long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < count; i++) {
            assertEquals(3_000, codec.decode(bytes, 0, bytes.length, reader).third());
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / count;
    }

    private static byte[] bytesOf(Before value) {
        return RecordCodec.of(Before.class).encodeExact(value);
    }

    private static void assertContains(String part, String outcome) {
        assertTrue(outcome.contains(part), outcome);
    }
}
