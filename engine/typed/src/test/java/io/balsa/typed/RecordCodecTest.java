package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
    /** <code>{"Add": {"name": "ada", "amount": 5}}</code>. Logs hold these bytes. */
    private static final String RECORDED = "bf63416464bf646e616d656361646166616d6f756e7405ffff";
    private static final Codec<Old> OLD = RecordCodec.of(Old.class);
    private static final Codec<New> NEW = RecordCodec.of(New.class);

    sealed interface Old {
        record Add(String name, long amount) implements Old {
        }
    }

    sealed interface New {
        @JsonTypeName("Add")
        record Raise(int cap, long amount, @JsonProperty("name") String key, Optional<String> note) implements New {
        }

        record Reset() implements New {
        }
    }

    private record Values(String text, Long boxed, double real, char letter, BigDecimal price, UUID id, Instant at,
                          Duration span, LocalDateTime local, Set<TimeUnit> units, Map<Long, List<New>> nested,
                          Map<String, Integer> counts, Optional<New> maybe) {
    }

    record Derived(int size) {
        public boolean isEmpty() {
            return size == 0;
        }

        public int getTwice() {
            return 2 * size;
        }
    }

    record Before(Old.Add first) {
    }

    record After(Old.Add first, Old last) {
    }

    record Texts(char first, Map<String, List<String>> all) {
    }

    sealed interface KotlinCommand {}

    @kotlin.Metadata
    static final class DataClass implements KotlinCommand {}

    record Loose(List<Object> things) {
    }

    record WithHashMap(HashMap<String, Long> sums) {
    }

    record WithHashSet(HashSet<String> names) {
    }

    record Keyed(SortedMap<Derived, String> names) {
    }

    sealed interface Twins {
        record One() implements Twins {
        }

        @JsonTypeName("One")
        record Two() implements Twins {
        }
    }

    private static String refusal(Runnable attempt) {
        return assertThrows(IllegalArgumentException.class, attempt::run).getMessage();
    }

    @Test
    void theRecordedBytesAreWrittenAndANewerProgramReadsThem() {
        assertEquals(RECORDED, HexFormat.of().formatHex(OLD.encode(new Old.Add("ada", 5))));
        assertEquals(new New.Raise(0, 5, "ada", Optional.empty()), NEW.decode(HexFormat.of().parseHex(RECORDED)));
    }

    @Test
    void anOlderProgramReadsWhatLeavesAdditionsUnusedAndNamesTheRest() {
        assertEquals(new Old.Add("ada", 5), OLD.decode(NEW.encode(new New.Raise(0, 5, "ada", Optional.empty()))));
        assertEquals("Add has no component cap; a release with changed types wrote it: run that release",
            refusal(() -> OLD.decode(NEW.encode(new New.Raise(9, 5, "ada", Optional.empty())))));
        assertEquals("Old has no record Reset; a release with changed types wrote it: run that release",
            refusal(() -> OLD.decode(NEW.encode(new New.Reset()))));
    }

    @Test
    void emptyAndExtremeValuesComeBackAndSetsKeepTheirOrder() {
        final Codec<Values> codec = RecordCodec.of(Values.class);
        final List<TimeUnit> order = List.of(TimeUnit.values()).reversed();
        final Values values = new Values("", 0L, -0.0, '\0', new BigDecimal("1.500"), new UUID(0, 0),
            Instant.ofEpochSecond(-1, 1), Duration.ofNanos(-1), LocalDateTime.MAX, new LinkedHashSet<>(order),
            Map.of(Long.MIN_VALUE, List.of(new New.Reset()), Long.MAX_VALUE, List.of()),
            Map.of("", 0, "é".repeat(60_000), 1), Optional.of(new New.Reset()));
        assertEquals(values, codec.decode(codec.encode(values)));
        assertEquals(order, List.copyOf(codec.decode(codec.encode(values)).units()));
    }

    @Test
    void aNewComponentOfASealedTypeLeavesItsRecordsElsewhereAsTheyWere() {
        final Old.Add add = new Old.Add("ada", 5);
        final Codec<After> after = RecordCodec.of(After.class);
        assertEquals(new After(add, null), after.decode(RecordCodec.of(Before.class).encode(new Before(add))));
        assertEquals(new After(add, add), after.decode(after.encode(new After(add, add))));
    }

    @Test
    void halfOfASurrogatePairComesBack() {
        final Codec<Texts> codec = RecordCodec.of(Texts.class);
        for (final String text : List.of("\uD83D", "a\uDE00b", "\uFFFF0041", Character.toString(0x1F600))) {
            final Texts texts = new Texts(text.charAt(0), Map.of(text, List.of(text)));
            assertEquals(texts, codec.decode(codec.encode(texts)));
        }
        assertEquals("67efbfbf64383364", HexFormat.of().formatHex(RecordCodec.of(String.class).encode("\uD83D")));
    }

    @Test
    void onlyComponentsAreStored() {
        final Codec<Derived> codec = RecordCodec.of(Derived.class);
        assertEquals(new Derived(3), codec.decode(codec.encode(new Derived(3))));
    }

    @Test
    void damagedBytesAreRefused() {
        final byte[] whole = HexFormat.of().parseHex(RECORDED);
        IntStream.rangeClosed(0, whole.length + 1).filter(length -> length != whole.length)
            .forEach(length -> refusal(() -> OLD.decode(Arrays.copyOf(whole, length))));
    }

    @Test
    void aTypeThatCannotBeStoredIsNamed() {
        assertTrue(refusal(() -> RecordCodec.of(Loose.class)).startsWith("Loose.things: java.lang.Object cannot"));
        assertTrue(refusal(() -> RecordCodec.of(Keyed.class)).matches("Keyed.names: .* has no natural order.*"));
        assertTrue(refusal(() -> RecordCodec.of(Twins.class)).contains("stored under one name"));
    }

    @Test
    void theRefusalOfACollectionNamesTheTypesToDeclare() {
        assertTrue(refusal(() -> RecordCodec.of(WithHashMap.class)).endsWith("declare a Map or SortedMap"));
        assertTrue(refusal(() -> RecordCodec.of(WithHashSet.class)).endsWith("a List, Set, SortedSet or Deque"));
    }

    @Test
    void onlyTheRefusalOfAKotlinClassNamesJvmRecord() {
        assertTrue(refusal(() -> RecordCodec.of(DataClass.class)).endsWith("a data class with @JvmRecord"));
        assertTrue(refusal(() -> RecordCodec.of(KotlinCommand.class)).endsWith("a data class with @JvmRecord"));
        assertTrue(refusal(() -> RecordCodec.of(Loose.class)).endsWith("the types that RecordCodec lists"));
    }
}
