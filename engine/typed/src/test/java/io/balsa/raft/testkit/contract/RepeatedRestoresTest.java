package io.balsa.raft.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Timed;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.FrozenQueue;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateIndex;
import io.balsa.typed.StateMap;
import io.balsa.typed.StateQueue;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The contract of a state machine finds each map, index and queue that a restore does not reproduce. */
class RepeatedRestoresTest {
    enum Slip { NONE, STALE_ENTRY, STALE_AFTER_TIME, NOT_REBUILT, NOT_CLEARED, IMPURE_FUNCTION, QUEUE_NOT_RESTORED }

    record Code(byte[] bytes) implements Comparable<Code> {
        @Override
        public int compareTo(Code other) {
            return Arrays.compare(bytes, other.bytes);
        }
    }

    record State(long now, long commands, FrozenMap<Integer, Integer> values, FrozenMap<Integer, Integer> firsts,
                 FrozenQueue<Integer> events) {}

    static final class Lookup {
        final StateMap<Integer, Integer> byValue = StateMap.of(Integer.class, Integer.class);
    }

    static final class Store implements TypedMachine<Integer, Integer, State>, Timed {
        private final Slip slip;
        private long now;
        private long commands;
        private final StateMap<Integer, Integer> values = StateMap.of(Integer.class, Integer.class);
        private final StateIndex<Code, Integer> byCode =
            values.index(Code.class, (key, value) -> List.of(new Code(new byte[] {value.byteValue()})));
        /** Is filled by the first command alone. */
        private final StateMap<Integer, Integer> firsts = StateMap.of(Integer.class, Integer.class);
        /** Lets an index read the state in a way that its map cannot refuse. */
        private final AtomicLong age = new AtomicLong();
        private final StateIndex<Long, Integer> byAge = indexBy(age, firsts);
        private final StateQueue<Integer> events = StateQueue.of(Integer.class);
        private final Map<String, List<Optional<Lookup>>> lookups = Map.of("all", List.of(Optional.of(new Lookup())));
        private final StateMap<Integer, Integer> scratch = StateMap.of(Integer.class, Integer.class);
        private final StateIndex<Integer, Integer> sortedScratch =
            scratch.index(Integer.class, (key, value) -> List.of(-value));
        private final transient StateMap<Integer, Integer> squares = StateMap.of(Integer.class, Integer.class);
        private FrozenMap<Integer, Integer> lastFrozen = values.freeze();

        Store(Slip slip) {
            this.slip = slip;
        }

        private static StateIndex<Long, Integer> indexBy(AtomicLong age, StateMap<Integer, Integer> map) {
            return map.index(Long.class, (key, value) -> List.of(age.get()));
        }

        private StateMap<Integer, Integer> byValue() {
            return lookups.getOrDefault("all", List.of()).getFirst().orElseThrow().byValue;
        }

        @Override
        public Integer apply(Integer value) {
            age.set(slip == Slip.IMPURE_FUNCTION ? 1 : 0);
            if (commands++ == 0) {
                firsts.put(value, value);
            }
            final Integer old = values.put(value % 50, value);
            if (old != null && (slip != Slip.STALE_ENTRY || value % 400 < 397)) {
                byValue().remove(old);
            }
            byValue().put(value, value % 50);
            events.offer(squares.computeIfAbsent(value % 300, number -> number * number));
            events.keepLast(5);
            if (value % 37 == 0) {
                scratch.clear();
                scratch.putAll(values.headMap(value % 50, true));
                return sortedScratch.getFirst().key();
            }
            return byCode.size() + byAge.size();
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
            final Integer expired = values.remove((int) (millis % 50));
            if (expired != null && slip != Slip.STALE_AFTER_TIME) {
                byValue().remove(expired);
            }
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public State snapshot() {
            lastFrozen = values.freeze();
            return new State(now, commands, lastFrozen, firsts.freeze(), events.freeze());
        }

        @Override
        public void restore(State state) {
            now = state.now();
            commands = state.commands();
            values.restore(state.values());
            firsts.restore(state.firsts());
            if (slip != Slip.QUEUE_NOT_RESTORED) {
                events.restore(state.events());
            }
            if (slip != Slip.NOT_CLEARED) {
                byValue().clear();
            }
            if (slip != Slip.NOT_REBUILT) {
                values.forEach((key, value) -> byValue().put(value, key));
            }
        }
    }

    @Test
    void scratchSpaceCachesAndFrozenMapsPass() throws IOException {
        check(Slip.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        STALE_ENTRY        | Store.lookups[all][0].byValue | a new one
        STALE_AFTER_TIME   | Store.lookups[all][0].byValue | a new one
        NOT_REBUILT        | Store.lookups[all][0].byValue | a new one
        NOT_CLEARED        | Store.lookups[all][0].byValue | a used one
        IMPURE_FUNCTION    | Store.byAge                   | depend on its key and value alone
        QUEUE_NOT_RESTORED | Store.events                  | restore it from the snapshot
        """)
    void aSlipIsFoundAndItsFieldIsNamed(Slip slip, String place, String words) {
        final String said = String.valueOf(assertThrows(AssertionError.class, () -> check(slip)).getMessage());
        assertTrue(said.startsWith(place + " differs") && said.contains(words), said);
    }

    @Test
    void theMessageShowsAnEntryAndTheCure() {
        assertEquals("Store.lookups[all][0].byValue differs between a machine that has run to entry 2 and a new one"
            + " that was restored at entry 1: the first has 1=1 where the second has 2=2; restore it from the snapshot;"
            + " if it is an index, let StateMap.index keep it, or update it with each change and clear and rebuild it"
            + " in restore; declare a cache, or an index that is built at its first use, transient",
            assertThrows(AssertionError.class, () -> check(Slip.NOT_REBUILT)).getMessage());
    }

    private static void check(Slip slip) throws IOException {
        final RecordCodec<Integer> codec = RecordCodec.of(Integer.class);
        new RepeatedRestores(() -> TypedNode.stateMachine(new Store(slip)),
            IntStream.rangeClosed(1, 1000).mapToObj(codec::encode).toList()).check();
    }
}
