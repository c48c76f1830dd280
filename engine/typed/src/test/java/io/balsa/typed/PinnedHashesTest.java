package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.type.TypeReference;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Pins {@link StateMap#hash()} for each kind of storable value. Members of different releases compare these numbers,
 * and snapshots hold them, so a failure here is a fault of the code: never edit a number.
 */
class PinnedHashesTest {
    private final StringBuilder lines = new StringBuilder();

    enum Colour {
        RED, @JsonProperty("g")
        GREEN
    }

    sealed interface Figure {}

    @JsonTypeName("O")
    record Circle(int radius) implements Figure {
    }

    enum Blank implements Figure {
        NONE
    }

    record Place(String region, long number) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            final int order = region.compareTo(other.region);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    private void add(String name, StateMap<?, ?> map) {
        lines.append(HexFormat.of().toHexDigits(map.hash())).append(' ').append(name).append('\n');
    }

    private <V> void add(String name, Class<V> type, V value) {
        final StateMap<String, V> map = StateMap.of(String.class, type);
        map.put("key", value);
        add(name, map);
    }

    /** Pins the list that has replaced an array, under the hash that 1.7.0 gave to that array. */
    private <V> void addGeneric(String name, TypeReference<V> type, V value) {
        final StateMap<String, V> map = StateMap.ofGeneric(String.class, type);
        map.put("key", value);
        add(name, map);
    }

    private <V> void add(Class<V> type, V value) {
        add(type.getSimpleName(), type, value);
    }

    @Test
    void plainValues() {
        add(Boolean.class, true);
        add("false", Boolean.class, false);
        add(Byte.class, (byte) -7);
        add(Short.class, (short) 300);
        add(Character.class, '\u00e9');
        add(Integer.class, -70_000);
        add(Long.class, Long.MIN_VALUE);
        add(Float.class, -0.1f);
        add("a float's NaN", Float.class, Float.intBitsToFloat(0x7fc00001));
        add(Double.class, -0.1);
        add("a double's NaN", Double.class, Double.longBitsToDouble(0x7ff8000000000001L));
        add("negative zero", Double.class, -0d);
        add("no chars", String.class, "");
        add("four chars", String.class, "four");
        add(String.class, "Gr\u00fc\u00dfe \uD83D\uDE00 \uD83D!");
        add(byte[].class, HexFormat.of().parseHex("00ff102030405060708090a0b0c0d0e0f00180"));
        add(BigInteger.class, BigInteger.TWO.pow(70).negate());
        add(BigDecimal.class, new BigDecimal("1.500"));
        add(UUID.class, UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6"));
        add(Currency.class, Currency.getInstance("EUR"));
        add(URI.class, URI.create("../a%20b?c#d"));
        assertEquals("""
            9ad3944d4d5227b7 Boolean
            feb6ce15ffd81a83 false
            2dde7d6990d43c7d Byte
            701292a4ca9d3d26 Short
            3062f6f113d13d15 Character
            2049290c98b07003 Integer
            9d75cda3023313f5 Long
            e676210c8fb57398 Float
            267607b30b3e79bf a float's NaN
            50c591f717cd1dfe Double
            dbd451230c123010 a double's NaN
            9d75cda3023313f5 negative zero
            e08b1cc7f7b9bce8 no chars
            bd436b86578b8926 four chars
            7381ab882bb783ab String
            a12621a53aebb3c2 byte[]
            ce18fb1a678f348d BigInteger
            ccf131a34da4d4b1 BigDecimal
            478d9f023b4ec836 UUID
            1a8148978b398818 Currency
            114a5856158cc289 URI
            """, lines.toString());
    }

    @Test
    void times() {
        add(Instant.class, Instant.ofEpochSecond(1_800_000_000, 123));
        add(Duration.class, Duration.ofMillis(-1_500));
        add(Period.class, Period.of(-1, 14, 40));
        add(LocalDate.class, LocalDate.of(2024, 2, 29));
        add(LocalTime.class, LocalTime.of(3, 4, 56, 7));
        add(LocalDateTime.class, LocalDateTime.of(2026, 1, 2, 3, 4, 56));
        add(OffsetTime.class, OffsetTime.parse("23:59:59.5-18:00"));
        add(OffsetDateTime.class, OffsetDateTime.parse("2026-01-02T03:04:56+05:45"));
        add(ZonedDateTime.class, ZonedDateTime.parse("2025-10-26T02:30:00.5+01:00[Europe/Berlin]"));
        add(Year.class, Year.of(2024));
        add(YearMonth.class, YearMonth.of(2024, 2));
        add(MonthDay.class, MonthDay.of(2, 29));
        add(ZoneId.class, ZoneId.of("Europe/Berlin"));
        add(ZoneOffset.class, ZoneOffset.of("+05:45"));
        assertEquals("""
            25b9b109cdddca84 Instant
            466e1a753fd48a45 Duration
            2579f532967ce931 Period
            a199b95f91351d82 LocalDate
            8e28650cff9fffad LocalTime
            bb7ef5ae34845db1 LocalDateTime
            49125f6c17dba517 OffsetTime
            591d47e17a5ed559 OffsetDateTime
            d92cabfee49976c7 ZonedDateTime
            dc2d2f4c2fab7857 Year
            82d6172a5431f5ae YearMonth
            ac79fc056e0249e9 MonthDay
            c9a7ec90680b5d10 ZoneId
            b129e56274cf58a4 ZoneOffset
            """, lines.toString());
    }

    @Test
    void valuesWithParts() {
        record Lists(List<String> list, Deque<Integer> deque, TreePVector<Long> vector) {}
        record Sets(Set<String> set, SortedSet<Long> sorted, Collection<Long> all, TreePSet<Long> persistent) {}
        record Maps(Map<String, Long> map, SortedMap<Long, Long> sorted, TreePMap<Long, Long> persistent,
                    FrozenMap<Long, Long> frozen) {}
        record Optionals(List<Optional<Optional<String>>> all) {}
        final Map<Long, Long> entries = Map.of(1L, 2L, 3L, 4L);
        add(Colour.class, Colour.RED);
        add("a renamed constant", Colour.class, Colour.GREEN);
        add("a record as a case", Figure.class, new Circle(3));
        add("an enum as a case", Figure.class, Blank.NONE);
        add(Place.class, new Place("north", 7));
        add("a record without stored components", Place.class, new Place(null, 0));
        addGeneric("long[]", new TypeReference<List<Long>>() {
        }, List.of(1L, 0L, -1L));
        addGeneric("String[]", new TypeReference<List<String>>() {
        }, Arrays.asList("a", null));
        add(Lists.class,
            new Lists(Arrays.asList("a", null), new ArrayDeque<>(List.of(2, 1)), TreePVector.singleton(5L)));
        add("empty lists", Lists.class, new Lists(List.of(), new ArrayDeque<>(), TreePVector.empty()));
        add(Sets.class, new Sets(new LinkedHashSet<>(Arrays.asList("b", null)), new TreeSet<>(Set.of(1L, 2L)),
            List.of(3L, 3L), TreePSet.empty()));
        add(Maps.class, new Maps(Collections.singletonMap("a", null), new TreeMap<>(entries), TreePMap.from(entries),
            SampleMaps.frozen(Long.class, Long.class, entries)));
        add(Optionals.class,
            new Optionals(List.of(Optional.empty(), Optional.of(Optional.empty()), Optional.of(Optional.of("a")))));
        add(OptionalInt.class, OptionalInt.of(1));
        add(OptionalLong.class, OptionalLong.empty());
        add(OptionalDouble.class, OptionalDouble.of(1.5));
        assertEquals("""
            01adf25324b12b7f Colour
            11b0e382e63530ab a renamed constant
            186d0211f62769ff a record as a case
            8cdff20dff66221d an enum as a case
            17b9d938dc7f9fdc Place
            f4f6afe1a528df14 a record without stored components
            9a8418a47fc997cb long[]
            f557df23caf4d0d7 String[]
            099ed925fdb6e077 Lists
            fc53db6496fc1868 empty lists
            73bea27e1a6a09e0 Sets
            514f451c7293f42a Maps
            ebef0979d00c15dd Optionals
            711769b0eb1a5248 OptionalInt
            1653414ecc696c99 OptionalLong
            a30dfd7a7414eabc OptionalDouble
            """, lines.toString());
    }

    @Test
    void wholeMaps() {
        final StateMap<Long, String> numbers = StateMap.of(Long.class, String.class);
        final StateMap<Place, Long> places = StateMap.of(Place.class, Long.class);
        add("no entries", numbers);
        for (long key = -500; key < 500; key++) {
            numbers.put(key, "v" + key);
            places.put(new Place("r" + key % 7, key), key);
        }
        add("numbers as keys", numbers);
        add("records as keys", places);
        assertEquals("""
            aedb89266bf5eb9f no entries
            9a48d6da842e5367 numbers as keys
            5bd0be1585721b78 records as keys
            """, lines.toString());
    }
}
