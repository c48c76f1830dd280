package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;

import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.client.wire.QueryDecoder;
import io.balsa.client.wire.QueryEncoder;
import io.balsa.client.wire.QueryResultDecoder;
import io.balsa.client.wire.QueryResultEncoder;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.call.ReadAges;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Writes and reads the bodies of a query and of its result. Reading throws {@link MalformedException}. */
public final class QueryMessages {
    private static final List<Reading> CONSTANTS =
        List.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE, Reading.STALE);

    private QueryMessages() {
    }

    /** Names a query, and holds its encoded argument. */
    public record Asked(String name, Reading reading, byte[] question) {
    }

    public static byte[] query(Asked query) {
        final byte[] name = query.name.getBytes(UTF_8);
        final byte[] bytes =
            new byte[FIELDS + QueryEncoder.BLOCK_LENGTH + 2 * DATA_HEADER + name.length + query.question.length];
        new QueryEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .maxAgeNs(ReadAges.of(query.reading)).putName(name, 0, name.length)
            .putQuestion(query.question, 0, query.question.length);
        return bytes;
    }

    public static Asked readQuery(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, QueryDecoder.TEMPLATE_ID, QueryDecoder.BLOCK_LENGTH);
        final QueryDecoder fields = new QueryDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        return new Asked(in.text(PortRequest.MAX_NAME), reading(fields.maxAgeNs()), in.data());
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
        final byte[] bytes = new byte[FIELDS + QueryResultEncoder.BLOCK_LENGTH + DATA_HEADER + value.length];
        new QueryResultEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .present((short) (valueOrNull == null ? 0 : 1)).putValue(value, 0, value.length);
        return bytes;
    }

    public static byte @Nullable [] readResult(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, QueryResultDecoder.TEMPLATE_ID, QueryResultDecoder.BLOCK_LENGTH);
        return new QueryResultDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder()).present() == 0
            ? null : in.data();
    }
}
