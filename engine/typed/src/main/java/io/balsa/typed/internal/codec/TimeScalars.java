package io.balsa.typed.internal.codec;

import static io.balsa.typed.internal.codec.Scalars.integer;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.typed.RecordCodec;
import org.jspecify.annotations.Nullable;

/**
 * Holds the shapes of the values of {@code java.time}. Most are stored as numbers, since parsing their texts is slow.
 * Only a machine that has such a value loads this class.
 */
final class TimeScalars {
    private static final Map<Class<?>, Scalar<?>> ALL = new HashMap<>();
    /** The types of {@code ALL} that the {@linkplain RecordCodec former form} keeps without loss. */
    private static final Set<Class<?>> FORMER;

    static {
        addLocalTimes();
        FORMER = Set.copyOf(ALL.keySet());
        addZonedTimes();
        addCalendar();
    }

    private TimeScalars() {
    }

    /** Returns the shape of {@code type}, or null if it is not a supported type of {@code java.time}. */
    static @Nullable Shape of(Class<?> type) {
        return ALL.get(type);
    }

    /** Returns whether the former form keeps every value of this type. */
    static boolean isFormer(Class<?> type) {
        return FORMER.contains(type);
    }

    private static void addLocalTimes() {
        addSequence(Instant.class, (out, at) -> numbers(out, at.getEpochSecond(), at.getNano()),
            in -> Instant.ofEpochSecond(in.readLong(), in.readLong()),
            () -> List.of(Instant.EPOCH, Instant.ofEpochSecond(-1, 1), Instant.ofEpochSecond(1_800_000_000, 123),
                Instant.MIN, Instant.MAX));
        addSequence(Duration.class, (out, span) -> numbers(out, span.getSeconds(), span.getNano()),
            in -> Duration.ofSeconds(in.readLong(), in.readLong()),
            () -> List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofMillis(1_500), Duration.ofDays(400),
                Duration.ofSeconds(Long.MAX_VALUE)));
        addSequence(LocalDate.class, TimeScalars::writeDate, TimeScalars::readDate,
            () -> List.of(LocalDate.EPOCH, LocalDate.of(2024, 2, 29), LocalDate.MIN, LocalDate.MAX));
        addSequence(LocalTime.class, TimeScalars::writeTime, TimeScalars::readTime,
            () -> List.of(LocalTime.MIDNIGHT, LocalTime.of(3, 4, 56), LocalTime.MAX));
        addSequence(LocalDateTime.class, TimeScalars::writeDateTime, TimeScalars::readDateTime,
            () -> List.of(LocalDateTime.of(2026, 1, 2, 3, 4, 56), LocalDateTime.MIN, LocalDateTime.MAX));
    }

    private static void addZonedTimes() {
        addText(ZoneOffset.class, ZoneOffset::of, "Z", "+05:45", "-18:00");
        addText(ZoneId.class, Zones::zone, "Z", "UTC", "Europe/Berlin");
        addText(OffsetTime.class, OffsetTime::parse, "00:00Z", "23:59:59.999999999-18:00");
        addSequence(OffsetDateTime.class, (out, at) -> {
            writeDateTime(out, at.toLocalDateTime());
            out.writeLong(at.getOffset().getTotalSeconds());
        }, in -> OffsetDateTime.of(readDateTime(in), ZoneOffset.ofTotalSeconds(integer(in))),
            () -> List.of(OffsetDateTime.parse("2026-01-02T03:04:56+05:45"), OffsetDateTime.MIN, OffsetDateTime.MAX));
        addSequence(ZonedDateTime.class, (out, at) -> {
            writeDateTime(out, at.toLocalDateTime());
            out.writeLong(at.getOffset().getTotalSeconds());
            out.text(at.getZone().getId());
        }, in -> Zones.time(readDateTime(in), ZoneOffset.ofTotalSeconds(integer(in)), in.text()),
            () -> List.of(ZonedDateTime.parse("2025-10-26T02:30+02:00[Europe/Berlin]"),
                ZonedDateTime.parse("2025-10-26T02:30+01:00[Europe/Berlin]"), OffsetDateTime.MAX.toZonedDateTime()));
    }

    private static void addCalendar() {
        add(new Scalar<>(Year.class, (out, year) -> out.writeLong(year.getValue()), in -> Year.of(integer(in)),
            () -> List.of(Year.of(2024), Year.of(Year.MIN_VALUE), Year.of(Year.MAX_VALUE))));
        addSequence(YearMonth.class, (out, month) -> numbers(out, month.getYear(), month.getMonthValue()),
            in -> YearMonth.of(integer(in), integer(in)),
            () -> List.of(YearMonth.of(2024, 2), YearMonth.of(Year.MAX_VALUE, 12)));
        addText(MonthDay.class, MonthDay::parse, "--01-01", "--02-29");
        addText(Period.class, Period::parse, "P0D", "P1M", "P-1Y14M40D");
    }

    private static void add(Scalar<?> scalar) {
        ALL.put(scalar.type(), scalar);
    }

    private static <T> void addText(Class<T> type, Function<String, T> parser, String... edges) {
        add(Scalars.text(type, parser, edges));
    }

    /**
     * Registers a type that is stored as a CBOR array, whose items {@code writer} and {@code reader} handle. The array
     * does not count against {@code Cbor.MAX_DEPTH}. {@code edges} supplies the sample values.
     */
    private static <T> void addSequence(Class<T> type, BiConsumer<CborOutput, T> writer, Function<CborInput, T> reader,
                                        Supplier<List<T>> edges) {
        add(new Scalar<>(type, (out, value) -> {
            out.put(Cbor.OPEN_ARRAY);
            writer.accept(out, value);
            out.put(Cbor.END);
        }, in -> {
            in.bracket(Cbor.OPEN_ARRAY);
            final T value = reader.apply(in);
            in.bracket(Cbor.END);
            return value;
        }, edges));
    }

    private static void numbers(CborOutput out, long first, long second) {
        out.writeLong(first);
        out.writeLong(second);
    }

    private static void writeDate(CborOutput out, LocalDate date) {
        out.writeLong(date.getYear());
        numbers(out, date.getMonthValue(), date.getDayOfMonth());
    }

    private static LocalDate readDate(CborInput in) {
        return LocalDate.of(integer(in), integer(in), integer(in));
    }

    private static void writeTime(CborOutput out, LocalTime time) {
        numbers(out, time.getHour(), time.getMinute());
        numbers(out, time.getSecond(), time.getNano());
    }

    private static LocalTime readTime(CborInput in) {
        return LocalTime.of(integer(in), integer(in), integer(in), integer(in));
    }

    private static void writeDateTime(CborOutput out, LocalDateTime both) {
        writeDate(out, both.toLocalDate());
        writeTime(out, both.toLocalTime());
    }

    private static LocalDateTime readDateTime(CborInput in) {
        return LocalDateTime.of(readDate(in), readTime(in));
    }
}
