package io.balsa.kv.store;

import java.nio.ByteOrder;

import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.AsUserDecoder;
import io.balsa.kv.wire.ChangeUsersDecoder;
import io.balsa.kv.wire.CloseSessionDecoder;
import io.balsa.kv.wire.ExecuteDecoder;
import io.balsa.kv.wire.MessageHeaderDecoder;
import io.balsa.kv.wire.OpCode;
import org.agrona.DirectBuffer;

/**
 * Checks that an entry holds a whole command before any of it is executed. The generated decoders would read on into
 * the next entry, which differs from node to node, and allocate by any length. Makes no garbage; for one thread.
 */
final class EntryCheck {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExecuteDecoder execute = new ExecuteDecoder();
    private long index;
    /** The offset just after the entry that is being checked. */
    private int end;

    /**
     * Throws an {@link IllegalStateException} for a damaged command or an unknown operation. A message of an unknown
     * kind passes; the state machine checks that, and the contents of arguments.
     */
    void requireWhole(long entryIndex, DirectBuffer entry, int offset, int length) {
        index = entryIndex;
        end = offset + length;
        int at = skipHeaderAndBlock(entry, offset);
        if (header.templateId() == AsUserDecoder.TEMPLATE_ID) {
            require(header.blockLength() >= AsUserDecoder.BLOCK_LENGTH);
            at = skipHeaderAndBlock(entry, at);
            require(header.templateId() != AsUserDecoder.TEMPLATE_ID);
        }
        switch (header.templateId()) {
            case ExecuteDecoder.TEMPLATE_ID -> requireArguments(entry, at);
            case CloseSessionDecoder.TEMPLATE_ID -> require(header.blockLength() >= CloseSessionDecoder.BLOCK_LENGTH);
            case ChangeUsersDecoder.TEMPLATE_ID -> skipBytes(entry, at);
            default -> {
                // it has no fields, or the state machine refuses its kind
            }
        }
    }

    /**
     * Checks that an Execute message has a known operation, a count of arguments that suits it, and all their bytes.
     *
     * @param group the offset of the arguments' header, right after the fixed block
     */
    private void requireArguments(DirectBuffer entry, int group) {
        require(header.blockLength() >= ExecuteDecoder.BLOCK_LENGTH);
        int at = skip(group, ExecuteDecoder.ArgumentsDecoder.HEADER_SIZE);
        final ExecuteDecoder.ArgumentsDecoder arguments =
            execute.wrap(entry, group - header.blockLength(), header.blockLength(), header.version()).arguments();
        final int count = arguments.count();
        require(count <= Limits.ARGUMENTS && switch (operation()) {
            case EXISTS, MGET, DEL -> true;
            case GET, STRLEN, INCRBY, CALL, TRANSACTION, EFFECTS -> count >= 1;
            case SET, APPEND, CASABSENT -> count >= 2;
            case CAS -> count >= 3;
            case MSET -> count % 2 == 0;
            case NULL_VAL -> throw new IllegalStateException("entry " + index + " holds operation " + execute.opRaw()
                + ", which this version does not know; upgrade this node");
        });
        for (int i = 0; i < count; i++) {
            at = skipBytes(entry, skip(at, arguments.actingBlockLength()));
        }
    }

    /** Returns the operation of {@code execute}, or {@code NULL_VAL} if this version does not know it. */
    private OpCode operation() {
        try {
            return execute.op();
        } catch (IllegalArgumentException unknown) {
            return OpCode.NULL_VAL;
        }
    }

    /** Wraps {@code header} at offset {@code at}, and returns the offset after the message's fixed block. */
    private int skipHeaderAndBlock(DirectBuffer entry, int at) {
        final int block = skip(at, MessageHeaderDecoder.ENCODED_LENGTH);
        return skip(block, header.wrap(entry, at).blockLength());
    }

    /** Returns the offset after the length-prefixed bytes that begin at {@code at}. */
    private int skipBytes(DirectBuffer entry, int at) {
        final int bytes = skip(at, Integer.BYTES);
        return skip(bytes, entry.getInt(at, ByteOrder.LITTLE_ENDIAN));
    }

    /** Returns {@code at + length}, or throws if that is outside the entry. */
    private int skip(int at, int length) {
        require(length >= 0 && length <= end - at);
        return at + length;
    }

    /** Throws the exception of {@code damaged} for the entry at {@code index}, unless {@code holds}. */
    private void require(boolean holds) {
        if (!holds) {
            throw damaged(index, null);
        }
    }

    /**
     * Returns the exception that reports a damaged command in the entry at {@code index}; {@code cause} may be null.
     */
    static IllegalStateException damaged(long index, Exception cause) {
        return new IllegalStateException("entry " + index + " holds a damaged command; move this node's directory "
            + "away and rebuild it, or restore a backup if all nodes stop here", cause);
    }
}
