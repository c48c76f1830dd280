package io.balsa.kv.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;

import io.balsa.kv.data.KvReply;

/**
 * Carries the reply to a command of level 2 from the leader to the client's node as one bulk string. RESP2 would lose
 * its shape, and an error that a script has worded could pass for a refusal by the leader.
 */
public final class PackedReply {
    private PackedReply() {
    }

    /**
     * Encodes the reply of an executed command as a bulk string. A refusal, which is any failure whose code is neither
     * ERR nor VERBATIM, is returned unchanged.
     */
    public static KvReply pack(KvReply reply) {
        final boolean isRefusal = reply instanceof KvReply.Failure failure && failure.code() != KvReply.Code.ERR
            && failure.code() != KvReply.Code.VERBATIM;
        return isRefusal ? reply
            : new KvReply.Bulk(SnapshotOutput.bytesOf(out -> out.reply(reply), (int) reply.keptBytes()));
    }

    /**
     * Decodes what {@link #pack} returned. Any reply but a non-null bulk string is returned unchanged, and malformed
     * bytes give a failure with the code UNKNOWN.
     */
    public static KvReply unpack(KvReply packed) {
        try {
            return packed instanceof KvReply.Bulk(byte[] bytes) && bytes != null
                ? new SnapshotInput(new ByteArrayInputStream(bytes)).reply() : packed;
        } catch (IOException e) {
            return new KvReply.Failure(KvReply.Code.UNKNOWN, "the leader's reply is malformed");
        }
    }
}
