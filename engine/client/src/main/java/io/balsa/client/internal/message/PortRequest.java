package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.OptionalLong;

import io.balsa.client.wire.RequestDecoder;
import io.balsa.client.wire.RequestEncoder;

/**
 * Asks a port to carry out one operation.
 *
 * @param operation a {@link PortOperation#number}
 * @param clusterId the id that the client has pinned; empty before that
 * @param seenIndex the highest index in an answer to this client
 * @param ticket    lacks in the requests for one member alone
 * @param lastList  the digest of the last list of ports that the client got; lacks if it asks for none
 */
public record PortRequest(int operation, String group, OptionalLong clusterId, long seenIndex, byte[] body,
                          Ticket ticket, PortList lastList) {
    /** The longest name of a group or a query, in bytes. */
    public static final int MAX_NAME = 1024;

    private static final int WITHOUT_TICKET = RequestEncoder.clientEncodingOffset();

    /** Makes a request that asks for no list of ports. */
    public PortRequest(int operation, String group, OptionalLong clusterId, long seenIndex, byte[] body,
                       Ticket ticket) {
        this(operation, group, clusterId, seenIndex, body, ticket, PortList.NONE);
    }

    /** Makes a request without a ticket. */
    public PortRequest(int operation, String group, OptionalLong clusterId, long seenIndex, byte[] body) {
        this(operation, group, clusterId, seenIndex, body, Ticket.NONE);
    }

    /**
     * Returns whether the port watches the caller, and cancels the handler's future once the caller has left. Otherwise
     * the handler needs a timeout of its own.
     */
    public boolean isWatched() {
        return ticket.client() != 0;
    }

    /** Returns the message. */
    public byte[] encode() {
        final byte[] name = group.getBytes(UTF_8);
        final MessageWriter out =
            new MessageWriter(RequestEncoder.TEMPLATE_ID, isWatched() ? RequestEncoder.BLOCK_LENGTH : WITHOUT_TICKET,
                2 * DATA_HEADER + name.length + body.length + lastList.length())
                .int64(RequestEncoder.clusterIdEncodingOffset(), clusterId.orElse(0))
                .int64(RequestEncoder.seenIndexEncodingOffset(), seenIndex)
                .uint16(RequestEncoder.operationEncodingOffset(), operation)
                .uint8(RequestEncoder.pinnedEncodingOffset(), clusterId.isPresent() ? 1 : 0).data(name).data(body);
        if (isWatched()) {
            out.int64(RequestEncoder.clientEncodingOffset(), ticket.client())
                .int64(RequestEncoder.numberEncodingOffset(), ticket.number())
                .int64(RequestEncoder.leftNsEncodingOffset(), ticket.leftNs());
        }
        lastList.writeAtEnd(out.bytes());
        return out.bytes();
    }

    /** Reads a message, or throws {@link MalformedException}. */
    public static PortRequest decode(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, RequestDecoder.TEMPLATE_ID, WITHOUT_TICKET);
        final long client =
            in.blockLength() < RequestDecoder.BLOCK_LENGTH ? 0 : in.int64(RequestDecoder.clientEncodingOffset());
        final Ticket ticket = client == 0 ? Ticket.NONE : new Ticket(client,
            in.int64(RequestDecoder.numberEncodingOffset()), in.int64(RequestDecoder.leftNsEncodingOffset()));
        final OptionalLong clusterId = in.uint8(RequestDecoder.pinnedEncodingOffset()) == 0 ? OptionalLong.empty()
            : OptionalLong.of(in.int64(RequestDecoder.clusterIdEncodingOffset()));
        return new PortRequest(in.uint16(RequestDecoder.operationEncodingOffset()), in.text(MAX_NAME), clusterId,
            in.int64(RequestDecoder.seenIndexEncodingOffset()), in.data(), ticket, PortList.read(in));
    }
}
