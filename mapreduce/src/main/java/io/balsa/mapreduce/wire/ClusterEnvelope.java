package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

import io.balsa.aeron.shared.RequestHandler;

/**
 * Addresses a request to one cluster. A link hides its connections, and delivers a waiting request to whichever process
 * takes the address next, so only the receiver can check each request.
 *
 * <p>An envelope is a mark, a cluster id and the request. A coordinator answers {@link #QUESTION}, and an envelope for
 * another cluster, with an empty envelope that has its own id.
 */
public final class ClusterEnvelope {
    static final byte[] QUESTION = GroupMessages.encode(List.of(GroupMessages.GROUP, "CLUSTER"));
    private static final byte[] MARK = "MR.CLUSTER\n".getBytes(US_ASCII);
    static final int OVERHEAD = MARK.length + Long.BYTES;

    private ClusterEnvelope() {
    }

    /** Returns a handler that passes on the requests for this cluster, and those without an envelope. */
    public static RequestHandler opening(long clusterId, RequestHandler requests) {
        return (message, reply) -> {
            final OptionalLong meant = clusterOf(message);
            if (meant.orElse(clusterId) != clusterId || Arrays.equals(message, QUESTION)) {
                reply.send(wrap(clusterId, new byte[0]));
            } else {
                requests.onRequest(meant.isEmpty() ? message : Arrays.copyOfRange(message, OVERHEAD, message.length),
                    reply);
            }
        };
    }

    static byte[] wrap(long clusterId, byte[] request) {
        return ByteBuffer.allocate(OVERHEAD + request.length).put(MARK).putLong(clusterId).put(request).array();
    }

    /** Returns the id on an envelope, or empty for any other message. */
    static OptionalLong clusterOf(byte[] message) {
        return message.length >= OVERHEAD && Arrays.equals(message, 0, MARK.length, MARK, 0, MARK.length)
            ? OptionalLong.of(ByteBuffer.wrap(message).getLong(MARK.length)) : OptionalLong.empty();
    }
}
