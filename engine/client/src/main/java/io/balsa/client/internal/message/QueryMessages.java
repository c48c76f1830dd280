package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;

import io.balsa.client.wire.QueryDecoder;
import io.balsa.client.wire.QueryEncoder;
import io.balsa.client.wire.QueryResultDecoder;
import io.balsa.client.wire.QueryResultEncoder;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.call.ReadAges;
import org.jspecify.annotations.Nullable;

/** Writes and reads the bodies of a query and of its result. Reading throws {@link MalformedException}. */
public final class QueryMessages {
    private static final Reading[] CONSTANTS = {Reading.LEADER, Reading.LEASE, Reading.ANYWHERE, Reading.STALE};

    private QueryMessages() {
    }

    /** Names a query, and holds its encoded argument. */
    public record Asked(String name, Reading reading, byte[] question) {
    }

    public static byte[] query(Asked query) {
        final byte[] name = query.name.getBytes(UTF_8);
        return new MessageWriter(QueryEncoder.TEMPLATE_ID, QueryEncoder.BLOCK_LENGTH,
            2 * DATA_HEADER + name.length + query.question.length)
            .int64(QueryEncoder.maxAgeNsEncodingOffset(), ReadAges.of(query.reading)).data(name).data(query.question)
            .bytes();
    }

    public static Asked readQuery(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, QueryDecoder.TEMPLATE_ID, QueryDecoder.BLOCK_LENGTH);
        return new Asked(in.text(PortRequest.MAX_NAME), reading(in.int64(QueryDecoder.maxAgeNsEncodingOffset())),
            in.data());
    }

    private static Reading reading(long maxAgeNs) {
        for (final Reading constant : CONSTANTS) {
            if (ReadAges.of(constant) == maxAgeNs) {
                return constant;
            }
        }
        MessageReader.require(maxAgeNs > 0, "reading");
        return Reading.atMost(Duration.ofNanos(maxAgeNs));
    }

    public static byte[] result(byte @Nullable [] valueOrNull) {
        final byte[] value = valueOrNull == null ? new byte[0] : valueOrNull;
        return new MessageWriter(QueryResultEncoder.TEMPLATE_ID, QueryResultEncoder.BLOCK_LENGTH,
            DATA_HEADER + value.length)
            .uint8(QueryResultEncoder.presentEncodingOffset(), valueOrNull == null ? 0 : 1).data(value).bytes();
    }

    public static byte @Nullable [] readResult(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, QueryResultDecoder.TEMPLATE_ID, QueryResultDecoder.BLOCK_LENGTH);
        return in.uint8(QueryResultDecoder.presentEncodingOffset()) == 0 ? null : in.data();
    }
}
