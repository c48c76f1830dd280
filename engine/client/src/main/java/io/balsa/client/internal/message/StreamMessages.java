package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;

import java.util.ArrayList;
import java.util.List;

import io.balsa.client.wire.CommandsDecoder;
import io.balsa.client.wire.CommandsEncoder;
import io.balsa.client.wire.GroupSizeEncodingEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.RepliesDecoder;
import io.balsa.client.wire.RepliesEncoder;
import io.balsa.client.wire.SessionDecoder;
import io.balsa.client.wire.SessionEncoder;
import io.balsa.raft.CommandId;
import io.balsa.raft.shared.Bounds;
import io.balsa.raft.shared.member.StreamAgent;

/** Writes and reads the bodies of a stream's requests and results. Reading throws {@link MalformedException}. */
public final class StreamMessages {
    /** The bytes of {@link Replies} without any reply. */
    public static final int REPLIES_HEADER =
        FIELDS + RepliesEncoder.BLOCK_LENGTH + GroupSizeEncodingEncoder.ENCODED_LENGTH;
    /** The bytes of a {@link Reply} beside its value. */
    public static final int REPLY_HEADER = RepliesEncoder.EntriesEncoder.sbeBlockLength() + DATA_HEADER;

    private static final Reply.Kind[] KINDS = Reply.Kind.values();

    private StreamMessages() {
    }

    /** The session of a new stream, and the longest command that its member takes. */
    public record Opened(long session, int maxCommandBytes, int window) {
    }

    /** Commands with consecutive sequences, of which the first has this id. */
    public record Batch(CommandId first, List<byte[]> commands) {
    }

    /** Says that a command is applied. The index is 0 where the reply is lost. */
    public record Reply(long index, Kind kind, byte[] value) {
        public static final Reply LOST = new Reply(0, Kind.LOST, new byte[0]);

        /** The order is part of the messages. */
        public enum Kind { VALUE, NULL, LOST }
    }

    /**
     * Answers the first commands of a batch. The others may or may not be applied.
     *
     * @param expired whether the next command found no session
     */
    public record Replies(List<Reply> applied, boolean expired) {
    }

    public static byte[] opened(Opened opened) {
        return new MessageWriter(SessionEncoder.TEMPLATE_ID, SessionEncoder.BLOCK_LENGTH, 0)
            .int64(SessionEncoder.sessionEncodingOffset(), opened.session)
            .int32(SessionEncoder.maxCommandBytesEncodingOffset(), opened.maxCommandBytes)
            .int32(SessionEncoder.windowEncodingOffset(), opened.window).bytes();
    }

    public static Opened readOpened(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, SessionDecoder.TEMPLATE_ID, SessionDecoder.BLOCK_LENGTH);
        final SessionDecoder fields =
            new SessionDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        MessageReader.require(fields.session() > 0, "session");
        MessageReader.require(fields.window() > 0, "window");
        return new Opened(fields.session(), fields.maxCommandBytes(), fields.window());
    }

    public static byte[] batch(Batch batch) {
        int length = GroupSizeEncodingEncoder.ENCODED_LENGTH;
        for (final byte[] command : batch.commands) {
            length += DATA_HEADER + command.length;
        }
        final MessageWriter out = new MessageWriter(CommandsEncoder.TEMPLATE_ID, CommandsEncoder.BLOCK_LENGTH, length)
            .int64(CommandsEncoder.sessionEncodingOffset(), batch.first.session())
            .int64(CommandsEncoder.sequenceEncodingOffset(), batch.first.sequence())
            .int64(CommandsEncoder.firstUnansweredEncodingOffset(), batch.first.firstUnanswered())
            .group(0, batch.commands.size());
        for (final byte[] command : batch.commands) {
            out.entry().data(command);
        }
        return out.bytes();
    }

    /** Returns the number of commands in an encoded {@link Batch}, without reading them. */
    public static int countCommands(byte[] batch) {
        return new MessageReader(batch, CommandsDecoder.TEMPLATE_ID, CommandsDecoder.BLOCK_LENGTH).group(0);
    }

    public static Batch readBatch(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, CommandsDecoder.TEMPLATE_ID, CommandsDecoder.BLOCK_LENGTH);
        final long session = in.int64(CommandsDecoder.sessionEncodingOffset());
        final long sequence = in.int64(CommandsDecoder.sequenceEncodingOffset());
        final long firstUnanswered = in.int64(CommandsDecoder.firstUnansweredEncodingOffset());
        final int count = in.group(0);
        MessageReader.require(count >= 1 && count <= StreamAgent.WINDOW, "number of commands");
        MessageReader.require(Bounds.isCommandId(sequence, firstUnanswered) && sequence < Long.MAX_VALUE - count,
            "sequence");
        final List<byte[]> commands = new ArrayList<>(count);
        while (commands.size() < count) {
            in.entry();
            commands.add(in.data());
        }
        return new Batch(new CommandId(session, sequence, firstUnanswered), commands);
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the messages
    public static byte[] replies(Replies replies) {
        int length = GroupSizeEncodingEncoder.ENCODED_LENGTH;
        for (final Reply reply : replies.applied) {
            length += REPLY_HEADER + reply.value.length;
        }
        final MessageWriter out = new MessageWriter(RepliesEncoder.TEMPLATE_ID, RepliesEncoder.BLOCK_LENGTH, length)
            .uint8(RepliesEncoder.expiredEncodingOffset(), replies.expired ? 1 : 0)
            .group(RepliesEncoder.EntriesEncoder.sbeBlockLength(), replies.applied.size());
        for (final Reply reply : replies.applied) {
            out.entry().int64(RepliesEncoder.EntriesEncoder.indexEncodingOffset(), reply.index)
                .uint8(RepliesEncoder.EntriesEncoder.kindEncodingOffset(), reply.kind.ordinal()).data(reply.value);
        }
        return out.bytes();
    }

    /** Returns the number of replies in encoded {@link Replies}, lost ones included, without reading them. */
    public static int countReplies(byte[] replies) {
        return new MessageReader(replies, RepliesDecoder.TEMPLATE_ID, RepliesDecoder.BLOCK_LENGTH).group(0);
    }

    public static Replies readReplies(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, RepliesDecoder.TEMPLATE_ID, RepliesDecoder.BLOCK_LENGTH);
        final boolean expired = in.uint8(RepliesDecoder.expiredEncodingOffset()) != 0;
        final int count = in.group(RepliesDecoder.EntriesDecoder.sbeBlockLength());
        final List<Reply> applied = new ArrayList<>(count);
        while (applied.size() < count) {
            in.entry();
            final int kind = in.uint8(RepliesDecoder.EntriesDecoder.kindEncodingOffset());
            MessageReader.require(kind < KINDS.length, "kind of a reply");
            applied.add(
                new Reply(in.int64(RepliesDecoder.EntriesDecoder.indexEncodingOffset()), KINDS[kind], in.data()));
        }
        return new Replies(applied, expired);
    }
}
