package io.balsa.typed.internal.tree;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.UUID;

import org.jspecify.annotations.Nullable;

/**
 * Abbreviates a decoded key to a number, its <i>head</i>. Among keys of one type, a greater head means a greater key,
 * and equal heads say nothing.
 */
final class Heads {
    private static final int MAX_HEAD_CHAR = 0xFF;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    /** A time of more seconds than this has too many nanoseconds for a head. */
    private static final long MAX_HEAD_SECONDS = Long.MAX_VALUE / NANOS_PER_SECOND - 1;

    private Heads() {
    }

    /**
     * Returns the head of a key. A text gives a byte for each of the eight characters behind its first {@code skipped}.
     * A record gives 0, since only its own {@code compareTo} knows its order.
     */
    static long of(@Nullable Object key, int skipped) {
        if (key instanceof String text) {
            long head = 0;
            int unit = 0;
            for (int at = skipped; at < skipped + Long.BYTES; at++) {
                if (unit < MAX_HEAD_CHAR) { // behind a character that was cut, the rest must not decide
                    unit = at < text.length() ? Math.min(text.charAt(at), MAX_HEAD_CHAR) : 0;
                }
                head = head << Byte.SIZE | unit;
            }
            return head + Long.MIN_VALUE;
        }
        if (key instanceof IndexKey place) {
            return of(place.indexKey(), skipped);
        }
        return key instanceof Long number ? number : key instanceof Integer number ? number
            : key instanceof UUID id ? id.getMostSignificantBits() : key instanceof Record ? 0 : ofRarer(key);
    }

    // An ordinal is the order of compareTo, and is not stored. The seconds of a time come from toEpochSecond.
    @SuppressWarnings({"EnumOrdinal", "JavaLocalDateTimeGetNano"})
    private static long ofRarer(@Nullable Object key) {
        return switch (key) {
            case Instant time -> ofTime(time.getEpochSecond(), time.getNano());
            case Enum<?> constant -> constant.ordinal();
            case Double real -> ofReal(real);
            case LocalDate date -> date.toEpochDay();
            case LocalDateTime time -> ofTime(time.toEpochSecond(ZoneOffset.UTC), time.getNano());
            case OffsetDateTime time -> ofTime(time.toEpochSecond(), time.getNano());
            case ZonedDateTime time -> ofTime(time.toEpochSecond(), time.getNano());
            case Duration span -> ofTime(span.getSeconds(), span.getNano());
            case LocalTime time -> time.toNanoOfDay();
            case Float real -> ofReal(real);
            case null, default -> 0;
        };
    }

    private static long ofTime(long seconds, int nanos) {
        return seconds > MAX_HEAD_SECONDS ? Long.MAX_VALUE
            : seconds < -MAX_HEAD_SECONDS ? Long.MIN_VALUE : seconds * NANOS_PER_SECOND + nanos;
    }

    /** The bits of a negative number rise as it falls. */
    private static long ofReal(double real) {
        final long bits = Double.doubleToLongBits(real);
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    /** Returns the text from which the head of {@code key} is taken, or null if it has none. */
    static @Nullable String textOf(@Nullable Object key) {
        return (key instanceof IndexKey place ? place.indexKey() : key) instanceof String text ? text : null;
    }

    /** Returns how many characters both texts begin with, up to {@code limit}. */
    static int commonLength(String one, String other, int limit) {
        final int most = Math.min(limit, Math.min(one.length(), other.length()));
        int length = 0;
        while (length < most && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }
}
