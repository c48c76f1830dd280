package io.balsa.typed;

import static io.balsa.typed.SampleMaps.assertRefused;
import static io.balsa.typed.SampleMaps.codec;
import static io.balsa.typed.SampleMaps.frozen;
import static io.balsa.typed.SampleMaps.restoredHash;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.balsa.harness.Jvm;
import io.balsa.raft.shared.MemberLacks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads what a JDK with other tables of zones and currencies has written. Such bytes are this JVM's own, with a name
 * replaced.
 */
class OtherTablesTest {
    private static final String LISBON = "Europe/Lisbon";
    /** Has another offset than Lisbon, all year. */
    private static final String BERLIN = "Europe/Berlin";
    private static final String UNKNOWN = "Europe/Newton";
    private static final ZonedDateTime NINE = ZonedDateTime.parse("2031-07-01T09:00+01:00[Europe/Lisbon]");

    record Office(ZoneId zone, Map<ZoneId, Long> desks) {}

    record Meeting(@JsonFormat(with = JsonFormat.Feature.WRITE_DATES_WITH_ZONE_ID,
        without = JsonFormat.Feature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE) ZonedDateTime start) {}

    record Price(Currency currency, Map<Currency, Long> rates) {}

    private static byte[] replace(byte[] bytes, String name, String other) {
        return new String(bytes, ISO_8859_1).replace(name, other).getBytes(ISO_8859_1);
    }

    /** Prints two times that this JVM's tables contradict. */
    public static void main(String[] arguments) {
        final RecordCodec<ZonedDateTime> codec = RecordCodec.of(ZonedDateTime.class);
        for (final String zone : List.of(BERLIN, UNKNOWN)) {
            System.out.println(codec.decode(replace(codec.encodeExact(NINE), LISBON, zone)));
        }
    }

    @Test
    void aTimeKeepsItsLocalTimeOffsetAndZone() {
        final RecordCodec<ZonedDateTime> codec = RecordCodec.of(ZonedDateTime.class);
        for (final ZonedDateTime time : List.of(NINE, NINE.withSecond(5).withNano(7), NINE.withYear(1800),
            NINE.withYear(-999_999_999), NINE.withYear(999_999_999))) {
            for (final String zone : List.of(BERLIN, UNKNOWN)) {
                final byte[] bytes = replace(codec.encodeExact(time), LISBON, zone);
                final ZonedDateTime read = codec.decode(bytes);
                assertEquals(time.toString().replace(LISBON, zone), read.toString());
                assertArrayEquals(bytes, codec.encodeExact(read));
                assertEquals(read, codec.decode(codec.encode(read)));
            }
        }
    }

    @Test
    void theHashIsThatOfTheInstantAndTheZone() {
        final RecordCodec<Map<ZonedDateTime, ZonedDateTime>> codec =
            codec(FrozenMap.class, ZonedDateTime.class, ZonedDateTime.class);
        final Map<ZonedDateTime, ZonedDateTime> read = codec.decode(replace(
            codec.encodeExact(frozen(ZonedDateTime.class, ZonedDateTime.class, Map.of(NINE, NINE))), LISBON, BERLIN));
        final ZonedDateTime ten = NINE.withZoneSameInstant(ZoneId.of(BERLIN));
        assertEquals("{2031-07-01T09:00+01:00[Europe/Berlin]=2031-07-01T09:00+01:00[Europe/Berlin]}", read.toString());
        assertEquals(restoredHash(ZonedDateTime.class, ZonedDateTime.class, Map.of(ten, ten)),
            restoredHash(ZonedDateTime.class, ZonedDateTime.class, read));
    }

    @Test
    void anUnknownZoneIsKeptInBothForms() {
        final RecordCodec<ZoneId> zones = RecordCodec.of(ZoneId.class);
        final ZoneId lisbon = ZoneId.of(LISBON);
        assertEquals(UNKNOWN, zones.decode(replace(zones.encodeFormer(lisbon, true), LISBON, UNKNOWN)).getId());
        final RecordCodec<Office> codec = RecordCodec.of(Office.class);
        final Office office = new Office(lisbon, Map.of(lisbon, 1L));
        for (final byte[] bytes : List.of(codec.encodeExact(office), codec.encodeFormer(office, true))) {
            assertEquals(office.toString().replace(LISBON, UNKNOWN),
                codec.decode(replace(bytes, LISBON, UNKNOWN)).toString());
            assertThrows(IllegalArgumentException.class, () -> codec.decode(replace(bytes, LISBON, "Europe/New on")));
        }
    }

    @Test
    void theFormerFormKeepsATimeWithItsZoneToo() {
        final RecordCodec<Meeting> codec = RecordCodec.of(Meeting.class);
        final byte[] bytes = codec.encodeFormer(new Meeting(NINE), true);
        for (final String zone : List.of(LISBON, BERLIN, UNKNOWN)) {
            assertEquals("2031-07-01T09:00+01:00[" + zone + "]",
                codec.decode(replace(bytes, LISBON, zone)).start().toString());
        }
    }

    @Test
    void aCheckOfNewBytesRefusesOnlyAnUnknownZone() {
        final RecordCodec<Meeting> codec = RecordCodec.of(Meeting.class);
        final RecordGuard<Meeting> guard = new RecordGuard<>(codec, OtherTablesTest.class);
        final Meeting meeting = new Meeting(NINE);
        for (final byte[] bytes : List.of(codec.encodeExact(meeting), codec.encodeFormer(meeting, true))) {
            final byte[] unknown = replace(bytes, LISBON, UNKNOWN);
            assertRefused("lacks the time zone " + UNKNOWN, () -> guard.admit(unknown));
            assertEquals(9, codec.decode(unknown).start().getHour());
            assertEquals(9, codec.decode(guard.admit(replace(bytes, LISBON, BERLIN))).start().getHour());
        }
    }

    @Test
    @Tag("system")
    void aSerialFilterThatRefusesAllHasNoEffect() throws Exception {
        assertEquals(List.of("2031-07-01T09:00+01:00[Europe/Berlin]", "2031-07-01T09:00+01:00[Europe/Newton]"),
            Jvm.withoutFlags(OtherTablesTest.class, "-Djdk.serialFilter=maxbytes=1;!*").run().expect(0).lines());
    }

    @Test
    void anUnknownCurrencyBlamesTheJdkInBothForms() {
        final RecordCodec<Price> codec = RecordCodec.of(Price.class);
        final Currency euro = Currency.getInstance("EUR");
        for (final Price price : List.of(new Price(euro, null), new Price(null, Map.of(euro, 1L)))) {
            for (final byte[] bytes : List.of(codec.encodeExact(price), codec.encodeFormer(price, true))) {
                final Throwable lack =
                    assertThrows(IllegalArgumentException.class, () -> codec.decode(replace(bytes, "EUR", "QQQ")));
                assertTrue(lack.getMessage().contains("the JDK " + Runtime.version() + " lacks the currency QQQ"),
                    lack.getMessage());
                assertFalse(MemberLacks.remedy(lack).isEmpty());
                assertEquals(Optional.empty(), MemberLacks.remedy(
                    assertThrows(IllegalArgumentException.class, () -> codec.decode(replace(bytes, "EUR", "e-r")))));
            }
        }
    }
}
