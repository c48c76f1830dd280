package io.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;

import io.balsa.client.internal.message.PortRequest;
import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.NullMarked;

/**
 * Names a queue of events that clients may read. The port and its clients use equal descriptions, usually one shared
 * constant.
 *
 * @param name   distinguishes it from the group's other queries; at most 1,024 bytes of UTF-8
 * @param events encodes one event, such as {@code RecordCodec.of(Sale.class).exact()}
 * @param <E>    the events
 */
@NullMarked
public record EventQuery<E>(String name, Codec<E> events) {
    /** Checks the length of the name, and that the codec is given. */
    public EventQuery {
        Objects.requireNonNull(events, "events");
        if (name.getBytes(UTF_8).length > PortRequest.MAX_NAME) {
            throw new IllegalArgumentException("name of an event query: at most " + PortRequest.MAX_NAME + " bytes");
        }
    }
}
