package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.balsa.client.wire.FeedBatchDecoder;
import io.balsa.client.wire.FeedBatchEncoder;
import io.balsa.client.wire.FeedRequestDecoder;
import io.balsa.client.wire.FeedRequestEncoder;
import io.balsa.client.wire.GroupSizeEncodingEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.Feed;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes and reads the bodies of a request for the feed and of its result. Reading throws for bad bytes. */
public final class FeedMessages {
    /** A batch covers this much of the log at most, or one longer command. Either fits one message. */
    public static final int MAX_BATCH_BYTES = 1 << 20;

    private static final int TIME_BYTES = 3 * Long.BYTES;

    private FeedMessages() {
    }

    /** Asks for the entries behind a position, and waits up to {@code waitNs} for the first. */
    public record Asked(Feed.Position position, int maxBytes, long waitNs) {
    }

    public static byte[] request(Asked asked) {
        final byte[] bytes = new byte[FIELDS + FeedRequestEncoder.BLOCK_LENGTH];
        new FeedRequestEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .clusterId(asked.position.clusterId()).index(asked.position.index()).term(asked.position.term())
            .waitNs(asked.waitNs).maxBytes(asked.maxBytes);
        return bytes;
    }

    public static Asked readRequest(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, FeedRequestDecoder.TEMPLATE_ID, FeedRequestDecoder.BLOCK_LENGTH);
        final FeedRequestDecoder fields =
            new FeedRequestDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        MessageReader.require(fields.maxBytes() >= 1 && fields.waitNs() >= 0, "limits of the feed");
        return new Asked(position(fields.clusterId(), fields.index(), fields.term()), fields.maxBytes(),
            fields.waitNs());
    }

    private static Feed.Position position(long clusterId, long index, long term) {
        MessageReader.require(index >= 0 && term >= 0, "position");
        return new Feed.Position(clusterId, index, term);
    }

    public static byte[] batch(Feed.Batch<byte[]> batch) {
        int length = FIELDS + FeedBatchEncoder.BLOCK_LENGTH + GroupSizeEncodingEncoder.ENCODED_LENGTH;
        for (final Feed.Entry<byte[]> entry : batch.entries()) {
            length += FeedBatchEncoder.EntriesEncoder.sbeBlockLength() + DATA_HEADER
                + (entry instanceof Feed.Command<byte[]> command ? command.command().length : TIME_BYTES);
        }
        final byte[] bytes = new byte[length];
        final FeedBatchEncoder.EntriesEncoder entries = new FeedBatchEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .clusterId(batch.next().clusterId()).index(batch.next().index()).term(batch.next().term())
            .entriesCount(batch.entries().size());
        for (final Feed.Entry<byte[]> entry : batch.entries()) {
            final byte[] content = switch (entry) {
                case Feed.Command<byte[]> command -> command.command();
                case Feed.Time<byte[]> time -> ByteBuffer.allocate(TIME_BYTES).order(LITTLE_ENDIAN)
                    .putLong(time.millis()).putLong(time.elapsedMs()).putLong(time.latestMs()).array();
            };
            entries.next().index(entry.index()).term(entry.term()).time((short) (entry instanceof Feed.Time ? 1 : 0))
                .putContent(content, 0, content.length);
        }
        return bytes;
    }

    public static Feed.Batch<byte[]> readBatch(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, FeedBatchDecoder.TEMPLATE_ID, FeedBatchDecoder.BLOCK_LENGTH);
        final FeedBatchDecoder fields =
            new FeedBatchDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        final int count = in.group(FeedBatchDecoder.EntriesDecoder.sbeBlockLength());
        final List<Feed.Entry<byte[]>> entries = new ArrayList<>(count);
        while (entries.size() < count) {
            in.entry();
            final long index = in.int64(FeedBatchDecoder.EntriesDecoder.indexEncodingOffset());
            final long term = in.int64(FeedBatchDecoder.EntriesDecoder.termEncodingOffset());
            final boolean isTime = in.uint8(FeedBatchDecoder.EntriesDecoder.timeEncodingOffset()) != 0;
            entries.add(isTime ? time(index, term, in.data()) : new Feed.Command<>(index, term, in.data()));
        }
        return new Feed.Batch<>(entries, position(fields.clusterId(), fields.index(), fields.term()));
    }

    private static Feed.Time<byte[]> time(long index, long term, byte[] content) {
        MessageReader.require(content.length == TIME_BYTES, "length of a time");
        final ByteBuffer in = ByteBuffer.wrap(content).order(LITTLE_ENDIAN);
        return new Feed.Time<>(index, term, in.getLong(), in.getLong(), in.getLong());
    }
}
