package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.wire.AnswerDecoder;
import io.balsa.client.wire.AnswerEncoder;

/**
 * Carries the result of an operation, and what the member knows of its group.
 *
 * @param electionTimeoutMs 0 where the port speaks for no group; the other components then say nothing, except in a
 *                          {@link #tombstone}
 * @param leader            the address of the leader's port, or empty
 * @param ports             the ports of all members, where they are news to the client
 */
public record PortAnswer(Result result, long clusterId, int electionTimeoutMs, Role role, String leader,
                         PortList ports) {
    /** A member's default election timeout, which a client assumes until an answer tells the real one. */
    public static final long DEFAULT_TIMEOUT_NS = 300_000_000;

    private static final Result.Status[] STATUSES = Result.Status.values();
    private static final Role[] ROLES = Role.values();

    /** Says whether the member leads. The order is part of the messages. */
    public enum Role {
        LEADERLESS, FOLLOWS, LEADS
    }

    /** Makes an answer without a list of ports. */
    public PortAnswer(Result result, long clusterId, int electionTimeoutMs, Role role, String leader) {
        this(result, clusterId, electionTimeoutMs, role, leader, PortList.NONE);
    }

    /** Returns an answer that tells nothing of any group. */
    public static PortAnswer anonymous(Result result) {
        return new PortAnswer(result, 0, 0, Role.LEADERLESS, "");
    }

    /** Returns a refusal which says that the group with this id was deleted. */
    public static PortAnswer tombstone(Result refusal, long clusterId) {
        return new PortAnswer(refusal, clusterId, 0, Role.LEADERLESS, "");
    }

    /** Returns whether this is a {@link #tombstone} of that id. */
    public boolean isTombstoneOf(long id) {
        return !namesGroup() && result.status() == Result.Status.NOT_HERE && clusterId == id && id != 0;
    }

    /** Returns whether the answer comes from a member of the group that was asked for. */
    public boolean namesGroup() {
        return electionTimeoutMs > 0;
    }

    /** Returns the message. */
    @SuppressWarnings("EnumOrdinal") // both orders are part of the messages
    public byte[] encode() {
        final byte[] address = leader.getBytes(UTF_8);
        final byte[] body = result.body();
        final byte[] bytes = new MessageWriter(AnswerEncoder.TEMPLATE_ID, AnswerEncoder.BLOCK_LENGTH,
            2 * DATA_HEADER + address.length + body.length + ports.length())
            .int64(AnswerEncoder.clusterIdEncodingOffset(), clusterId)
            .int64(AnswerEncoder.indexEncodingOffset(), result.index())
            .int32(AnswerEncoder.electionTimeoutMsEncodingOffset(), electionTimeoutMs)
            .uint8(AnswerEncoder.statusEncodingOffset(), result.status().ordinal())
            .uint8(AnswerEncoder.roleEncodingOffset(), role.ordinal()).data(address).data(body).bytes();
        ports.writeAtEnd(bytes);
        return bytes;
    }

    /** Reads a message, or throws {@link MalformedException}. */
    public static PortAnswer decode(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, AnswerDecoder.TEMPLATE_ID, AnswerDecoder.BLOCK_LENGTH);
        final int status = in.uint8(AnswerDecoder.statusEncodingOffset());
        final int role = in.uint8(AnswerDecoder.roleEncodingOffset());
        MessageReader.require(status < STATUSES.length && role < ROLES.length, "status");
        final String leader = in.text(PortRequest.MAX_NAME);
        return new PortAnswer(new Result(STATUSES[status], in.int64(AnswerDecoder.indexEncodingOffset()), in.data()),
            in.int64(AnswerDecoder.clusterIdEncodingOffset()),
            in.int32(AnswerDecoder.electionTimeoutMsEncodingOffset()), ROLES[role], leader, PortList.read(in));
    }

    /** Returns whether a message is readable, and its result {@link Result#provesNoEffect}. */
    public static boolean provesNoEffect(byte[] bytes) {
        try {
            return decode(bytes).result.provesNoEffect();
        } catch (MalformedException unreadable) {
            return false;
        }
    }
}
