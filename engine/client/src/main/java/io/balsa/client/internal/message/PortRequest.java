package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.OptionalLong;

import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.client.wire.RequestDecoder;
import io.balsa.client.wire.RequestEncoder;
import org.agrona.concurrent.UnsafeBuffer;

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
        final int blockLength = isWatched() ? RequestEncoder.BLOCK_LENGTH : WITHOUT_TICKET;
        final byte[] bytes =
            new byte[FIELDS + blockLength + 2 * DATA_HEADER + name.length + body.length + lastList.length()];
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final RequestEncoder fields = new RequestEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, header)
            .clusterId(clusterId.orElse(0)).seenIndex(seenIndex).operation(operation)
            .pinned((short) (clusterId.isPresent() ? 1 : 0));
        if (isWatched()) {
            fields.client(ticket.client()).number(ticket.number()).leftNs(ticket.leftNs());
        }
        header.blockLength(blockLength);
        fields.limit(FIELDS + blockLength);
        fields.putGroup(name, 0, name.length).putBody(body, 0, body.length);
        lastList.writeAtEnd(bytes);
        return bytes;
    }

    /** Reads a message, or throws {@link MalformedException}. */
    public static PortRequest decode(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, RequestDecoder.TEMPLATE_ID, WITHOUT_TICKET);
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final RequestDecoder fields = new RequestDecoder().wrapAndApplyHeader(in.buffer(), 0, header);
        final Ticket ticket = header.blockLength() < RequestDecoder.BLOCK_LENGTH || fields.client() == 0 ? Ticket.NONE
            : new Ticket(fields.client(), fields.number(), fields.leftNs());
        return new PortRequest(fields.operation(), in.text(MAX_NAME),
            fields.pinned() == 0 ? OptionalLong.empty() : OptionalLong.of(fields.clusterId()), fields.seenIndex(),
            in.data(), ticket, PortList.read(in));
    }
}
