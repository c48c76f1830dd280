package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.ArrayList;
import java.util.List;

import io.balsa.client.wire.CommandsDecoder;
import io.balsa.client.wire.CommandsEncoder;
import io.balsa.client.wire.GroupSizeEncodingEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.client.wire.RepliesDecoder;
import io.balsa.client.wire.RepliesEncoder;
import io.balsa.client.wire.SessionDecoder;
import io.balsa.client.wire.SessionEncoder;
import io.balsa.raft.CommandId;
import io.balsa.raft.shared.Bounds;
import io.balsa.raft.shared.member.StreamAgent;
import org.agrona.concurrent.UnsafeBuffer;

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
        final byte[] bytes = new byte[FIELDS + SessionEncoder.BLOCK_LENGTH];
        new SessionEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .session(opened.session).maxCommandBytes(opened.maxCommandBytes).window(opened.window);
        return bytes;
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
        int length = FIELDS + CommandsEncoder.BLOCK_LENGTH + GroupSizeEncodingEncoder.ENCODED_LENGTH;
        for (final byte[] command : batch.commands) {
            length += DATA_HEADER + command.length;
        }
        final byte[] bytes = new byte[length];
        final CommandsEncoder.EntriesEncoder entries = new CommandsEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .session(batch.first.session()).sequence(batch.first.sequence())
            .firstUnanswered(batch.first.firstUnanswered()).entriesCount(batch.commands.size());
        for (final byte[] command : batch.commands) {
            entries.next().putCommand(command, 0, command.length);
        }
        return bytes;
    }

    /** Returns the number of commands in an encoded {@link Batch}, without reading them. */
    public static int countCommands(byte[] batch) {
        return new MessageReader(batch, CommandsDecoder.TEMPLATE_ID, CommandsDecoder.BLOCK_LENGTH).group(0);
    }

    public static Batch readBatch(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, CommandsDecoder.TEMPLATE_ID, CommandsDecoder.BLOCK_LENGTH);
        final CommandsDecoder fields =
            new CommandsDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        final int count = in.group(0);
        MessageReader.require(count >= 1 && count <= StreamAgent.WINDOW, "number of commands");
        MessageReader.require(Bounds.isCommandId(fields.sequence(), fields.firstUnanswered())
            && fields.sequence() < Long.MAX_VALUE - count, "sequence");
        final List<byte[]> commands = new ArrayList<>(count);
        while (commands.size() < count) {
            in.entry();
            commands.add(in.data());
        }
        return new Batch(new CommandId(fields.session(), fields.sequence(), fields.firstUnanswered()), commands);
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the messages
    public static byte[] replies(Replies replies) {
        int length = REPLIES_HEADER;
        for (final Reply reply : replies.applied) {
            length += REPLY_HEADER + reply.value.length;
        }
        final byte[] bytes = new byte[length];
        final RepliesEncoder.EntriesEncoder entries = new RepliesEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .expired((short) (replies.expired ? 1 : 0)).entriesCount(replies.applied.size());
        for (final Reply reply : replies.applied) {
            entries.next().index(reply.index).kind((short) reply.kind.ordinal())
                .putValue(reply.value, 0, reply.value.length);
        }
        return bytes;
    }

    /** Returns the number of replies in encoded {@link Replies}, lost ones included, without reading them. */
    public static int countReplies(byte[] replies) {
        return new MessageReader(replies, RepliesDecoder.TEMPLATE_ID, RepliesDecoder.BLOCK_LENGTH).group(0);
    }

    public static Replies readReplies(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, RepliesDecoder.TEMPLATE_ID, RepliesDecoder.BLOCK_LENGTH);
        final int count = in.group(RepliesDecoder.EntriesDecoder.sbeBlockLength());
        final List<Reply> applied = new ArrayList<>(count);
        while (applied.size() < count) {
            final int entry = in.entry();
            final int kind = bytes[entry + RepliesDecoder.EntriesDecoder.kindEncodingOffset()];
            MessageReader.require(kind >= 0 && kind < KINDS.length, "kind of a reply");
            applied.add(new Reply(in.buffer().getLong(entry, LITTLE_ENDIAN), KINDS[kind], in.data()));
        }
        return new Replies(applied,
            new RepliesDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder()).expired() != 0);
    }
}
