package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import org.junit.jupiter.api.Test;

/** The form of level 4: its stored bytes, how types may change, and what it refuses. */
class ExactFormTest {
    private static final Path RECORDED = Path.of("src/test/resources/level-4/values.txt");

    sealed interface Result<T> {
        record Ok<T>(T value) implements Result<T> {
        }

        enum Empty implements Result<Id> { NONE }
    }

    record Id(BigInteger number) {
    }

    record Newer(Map<Id, Result<Id>> results, SortedMap<BigDecimal, Currency> prices, Collection<URI> links,
                 Deque<Year> years, EnumSet<Month> months, OptionalLong maybe, OffsetDateTime offset,
                 ZonedDateTime zoned, OffsetTime time, YearMonth month, MonthDay day, Period period, ZoneId zone,
                 ZoneOffset shift) {
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record First(int size) {
    }

    record Second(@JsonAlias("size") int length, int added, Map<Id, Long> byId) {
    }

    record Prefixed(String id) {
        Prefixed {
            id = "acct-" + id;
        }
    }

    record Appending(List<String> names) {
        Appending {
            names.add("x");
        }
    }

    record Copying(Set<String> names, Map<String, byte[]> blobs) {
        Copying {
            names = Set.copyOf(names);
            blobs = new TreeMap<>(blobs);
            blobs.replaceAll((name, bytes) -> bytes.clone());
        }
    }

    record Index(Map<String, Long> names, SortedMap<String, Long> sorted) {
    }

    record Chain(List<Chain> next) {
    }

    private static String refusal(Runnable attempt) {
        return assertThrows(IllegalArgumentException.class, attempt::run).getMessage();
    }

    private static Newer newer() {
        final Id id = new Id(BigInteger.TEN);
        final ZonedDateTime at = ZonedDateTime.parse("2025-10-26T02:30+01:00[Europe/Berlin]");
        return new Newer(Map.of(id, new Result.Ok<>(id)),
            new TreeMap<>(Map.of(new BigDecimal("1.50"), Currency.getInstance("EUR"))), Set.of(URI.create("urn:a")),
            null, EnumSet.of(Month.MAY), OptionalLong.of(0), at.toOffsetDateTime(), at, OffsetTime.from(at),
            YearMonth.from(at), MonthDay.from(at), Period.ofMonths(14), at.getZone(), at.getOffset());
    }

    @Test
    void theRecordedBytesAreWrittenAndRead() throws IOException {
        final List<String> lines = new ArrayList<>();
        Notebook.NOTES.forEach(note -> lines.add(stored(Notebook.Note.class, note)));
        lines.add(stored(Newer.class, newer()));
        lines.add(stored(Newer.class, new Newer(Map.of(new Id(null), Result.Empty.NONE), null, List.of(), null, null,
            OptionalLong.empty(), null, null, null, null, null, null, null, null)));
        assertEquals(Files.readAllLines(RECORDED), lines);
    }

    private static <T> String stored(Class<T> type, T value) {
        final RecordCodec<T> codec = RecordCodec.of(type);
        final byte[] bytes = codec.encodeExact(value);
        assertEquals(value, codec.decode(bytes));
        return HexFormat.of().formatHex(bytes);
    }

    @Test
    void aNewerProgramReadsBothFormsAndAnOlderOneNamesWhatItLacks() {
        final RecordCodec<First> first = RecordCodec.of(First.class);
        final RecordCodec<Second> second = RecordCodec.of(Second.class);
        assertEquals(new Second(3, 0, null), second.decode(first.encodeExact(new First(3))));
        assertEquals(new Second(3, 0, null), second.decode(first.encodeFormer(new First(3), true)));
        assertEquals(new First(0), first.decode(second.encodeExact(new Second(0, 0, null))));
        assertEquals("First has no component added; a release with changed types wrote it: run that release",
            refusal(() -> first.decode(second.encodeExact(new Second(0, 1, null)))));
    }

    @Test
    void aConstructorThatChangesItsArgumentIsNamedAndOneThatCopiesPasses() {
        assertTrue(refusal(() -> RecordCodec.of(Prefixed.class).encode(new Prefixed("1")))
            .contains("Prefixed.id would not come back equal, since the constructor changes it"));
        final Appending appending = new Appending(new ArrayList<>());
        assertTrue(refusal(() -> RecordCodec.of(Appending.class).encodeExact(appending)).contains("Appending.names"));
        assertEquals(List.of("x"), appending.names(), "the check leaves the program's value alone");
        final RecordCodec<Copying> codec = RecordCodec.of(Copying.class);
        final Copying copying = new Copying(Set.of("a", "b", "c", "d"), Map.of("a", new byte[1]));
        assertEquals(copying.names(), codec.decode(codec.encodeExact(copying)).names());
    }

    @Test
    void aNullKeyAComparatorAndACycleAreNamed() {
        final RecordCodec<Index> codec = RecordCodec.of(Index.class);
        assertTrue(refusal(() -> codec.encode(new Index(Collections.singletonMap(null, 1L), null)))
            .contains("Index.names has a null key"));
        assertTrue(refusal(() -> codec.encode(new Index(null, new TreeMap<>(Comparator.reverseOrder()))))
            .contains("Index.sorted has a comparator"));
        final Chain chain = new Chain(new ArrayList<>());
        chain.next().add(chain);
        assertTrue(refusal(() -> RecordCodec.of(Chain.class).encode(chain)).contains("nested more than 1000 deep"));
    }

    @Test
    void aTextLongerThanTheBuffersComesBackFromAStream() throws IOException {
        final RecordCodec<Index> codec = RecordCodec.of(Index.class);
        final Index index = new Index(Map.of("a".repeat(70_000), 1L, "é".repeat(70_000), 2L), null);
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.writeExact(index, out);
        assertEquals(index, codec.read(new ByteArrayInputStream(out.toByteArray())));
    }

    @Test
    void damagedBytesAreRefusedInOneWay() {
        final RecordCodec<Newer> codec = RecordCodec.of(Newer.class);
        final byte[] sound = codec.encodeExact(newer());
        final SplittableRandom random = new SplittableRandom(1);
        int refused = 0;
        for (int i = 0; i < 2_000; i++) {
            final byte[] damaged = sound.clone();
            damaged[random.nextInt(1, sound.length)] = (byte) random.nextInt();
            try {
                codec.decode(damaged);
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertTrue(refused > 1_500, refused + " were refused");
    }
}
