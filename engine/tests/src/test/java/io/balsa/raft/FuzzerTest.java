package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Test;

/** Shows that the fuzzer finds each kind of fault in a parser that has it. */
class FuzzerTest {
    private static final List<byte[]> SAMPLES = List.of(new byte[] {2, 7, 7});

    private static void assertFinds(String finding, Fuzzer fuzzer) {
        final String found =
            Arrays.toString(assertThrows(AssertionError.class, () -> fuzzer.run(SAMPLES, 200)).getSuppressed());
        assertTrue(found.contains(finding), found);
    }

    @Test
    void findsAReadOutsideTheInputUnlessThatIsTheRefusal() {
        final Fuzzer fuzzer = Fuzzer.of("planted", input -> input[input[0]] == 7);
        assertFinds("IndexOutOfBounds", fuzzer.refusal(IndexOutOfBoundsException.class, "another message"));
        fuzzer.refusal(IndexOutOfBoundsException.class).run(SAMPLES, 200);
    }

    @Test
    void findsAnAllocationByAnUncheckedLength() {
        final List<byte[]> kept = new ArrayList<>();
        assertFinds("allocation",
            Fuzzer.of("planted", input -> input.length > 0 && kept.add(new byte[(input[0] & 0xFF) << 9])));
    }

    @Test
    void findsAHang() {
        assertFinds("hang", Fuzzer.of("planted", input -> {
            new CountDownLatch(input.length < 3 ? 1 : 0).await();
            return true;
        }).patience(Duration.ofMillis(50)));
    }

    @Test
    void findsQuadraticCopying() {
        assertThrows(AssertionError.class, () -> Allocation.requireLinear(4_000, size -> () -> {
            byte[] grown = {};
            while (grown.length < size) {
                grown = Arrays.copyOf(grown, grown.length + 1);
            }
            return grown;
        }));
    }

    @Test
    void failsWhenASampleIsRefused() {
        assertThrows(AssertionError.class, () -> Fuzzer.of("planted", input -> false).run(SAMPLES, 0));
    }

    @Test
    void runsTheCorpusAndThenTheSameInputsEveryTime() {
        final List<String> inputs = inputs();
        assertEquals(List.of("[2, 7, 7]", "[1, 2, 3]", "[]"), inputs.subList(0, 3));
        assertEquals(inputs, inputs());
    }

    private static List<String> inputs() {
        final List<String> inputs = new ArrayList<>();
        Fuzzer.of("example", input -> inputs.add(Arrays.toString(input))).run(SAMPLES, 100);
        return inputs;
    }
}
