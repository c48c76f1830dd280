package io.balsa.client.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.balsa.aeron.Endpoint;
import io.balsa.raft.spi.Membership;

/**
 * Lists the ports that a group's members advertise. A request ends with the digest of the last list that its client
 * got, and the answer ends with the member's list if that has another digest.
 *
 * @param digest differs between a leader and the others, since only a leader's list takes ports away
 */
public record PortList(long digest, List<Endpoint> ports) {
    /** Differs from every member's list, so a request with it gets one. */
    public static final PortList UNKNOWN = new PortList(1, List.of());
    /** Stands for the list that a message lacks. */
    public static final PortList NONE = new PortList(0, List.of());

    /** A name of 253 characters, a colon and a port. */
    private static final int MAX_ADDRESS_LENGTH = 259;
    private static final int MAX_BYTES = Long.BYTES + Membership.MOST_MEMBERS * (MAX_ADDRESS_LENGTH + 1);

    /** Lists those of the advertised texts that are addresses. */
    public static PortList of(List<String> advertised, boolean leads) {
        final List<Endpoint> ports = addresses(advertised.stream());
        final CRC32C sum = new CRC32C();
        sum.update(lines(ports));
        return new PortList((sum.getValue() << 2) | (leads ? 3 : 2), ports);
    }

    /** Returns the address in an advertised text; empty where a client could reach no port by it. */
    public static Optional<Endpoint> address(String text) {
        if (text.isEmpty() || text.length() > MAX_ADDRESS_LENGTH
            || text.startsWith("0.0.0.0:") || text.startsWith("[::]:")
            || text.chars().anyMatch(letter -> letter <= ' ' || letter > '~' || letter == '/')) {
            return Optional.empty();
        }
        try {
            return Optional.of(Endpoint.parse(text));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }

    private static List<Endpoint> addresses(Stream<String> texts) {
        return texts.limit(Membership.MOST_MEMBERS).flatMap(text -> address(text).stream()).toList();
    }

    private static byte[] lines(List<Endpoint> ports) {
        return ports.stream().map(Endpoint::toString).collect(Collectors.joining("\n")).getBytes(UTF_8);
    }

    public boolean isPresent() {
        return digest != 0;
    }

    /** Returns the bytes that the list adds to a message. */
    public int length() {
        return isPresent() ? MessageReader.DATA_HEADER + Long.BYTES + (ports.isEmpty() ? 0 : lines(ports).length) : 0;
    }

    /** Fills the last {@link #length} bytes of a message. */
    void writeAtEnd(byte[] message) {
        if (isPresent()) {
            final int length = length();
            final ByteBuffer end = ByteBuffer.wrap(message, message.length - length, length)
                .order(ByteOrder.LITTLE_ENDIAN).putInt(length - MessageReader.DATA_HEADER).putLong(digest);
            if (end.hasRemaining()) {
                end.put(lines(ports));
            }
        }
    }

    /** Reads the field at the end of a message, or throws {@link MalformedException}. */
    static PortList read(MessageReader in) {
        final byte[] field = in.optionalData();
        if (field.length == 0) {
            return NONE;
        }
        MessageReader.require(field.length >= Long.BYTES && field.length <= MAX_BYTES, "list of ports");
        return new PortList(ByteBuffer.wrap(field).order(ByteOrder.LITTLE_ENDIAN).getLong(), field.length == Long.BYTES
            ? List.of() : addresses(new String(field, Long.BYTES, field.length - Long.BYTES, UTF_8).lines()));
    }
}
