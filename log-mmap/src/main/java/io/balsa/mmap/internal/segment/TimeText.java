package io.balsa.mmap.internal.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

import org.agrona.DirectBuffer;

/** Shows the date in an entry of kind {@link io.balsa.raft.spi.RaftLog#TIME}, in UTC. */
public final class TimeText {
    private static final DateTimeFormatter UTC =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private TimeText() {
    }

    /**
     * Returns the time of the short form, or the earliest date of the long one, which has the elapsed time and two
     * bounds. It is empty where the leader knew no such bound.
     */
    public static Optional<String> of(DirectBuffer buffer, int offset, int length) {
        final long millis = switch (length) {
            case Long.BYTES -> buffer.getLong(offset, LITTLE_ENDIAN);
            case 3 * Long.BYTES -> buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
            default -> 0;
        };
        return millis > 0 ? Optional.of(UTC.format(Instant.ofEpochMilli(millis))) : Optional.empty();
    }
}
