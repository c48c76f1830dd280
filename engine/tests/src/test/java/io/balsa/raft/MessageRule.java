package io.balsa.raft;

import java.lang.reflect.Method;
import java.util.Set;

import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * States for each message of {@code raft.xml} how its receiver treats it. The receivers' switches over template ids
 * have defaults, so the compiler cannot demand these decisions. {@link MessageRulesTest} and
 * {@code HostedMessageRulesTest} compare each row with the receivers.
 */
public enum MessageRule {
    HELLO("Hello", Sender.UNKNOWN_PEER, Ranges.CHECKED, Queued.CONTROL),
    REQUEST_VOTE("RequestVote", Sender.LEADER_OR_CANDIDATE, Ranges.CHECKED, Queued.ELECTION),
    VOTE("Vote", Sender.ANY_PEER, Ranges.CHECKED, Queued.ELECTION),
    TIMEOUT_NOW("TimeoutNow", Sender.LEADER_OR_CANDIDATE, Ranges.LEFT_TO_PART, Queued.ELECTION),
    APPEND_ENTRIES("AppendEntries", Sender.LEADER_OR_CANDIDATE, Ranges.CHECKED, Queued.BULK),
    APPEND_PART("AppendPart", Sender.LEADER_OR_CANDIDATE, Ranges.CHECKED, Queued.BULK),
    APPEND_RESULT("AppendResult", Sender.ANY_PEER, Ranges.CHECKED, Queued.CONTROL),
    READMISSION("Readmission", Sender.LEADER_OR_CANDIDATE, Ranges.CHECKED, Queued.CONTROL),
    INSTALL_SNAPSHOT("InstallSnapshot", Sender.LEADER_OR_CANDIDATE, Ranges.CHECKED, Queued.BULK),
    SNAPSHOT_RESULT("SnapshotResult", Sender.ANY_PEER, Ranges.CHECKED, Queued.CONTROL),
    READ_QUESTION("ReadQuestion", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    READ_ANSWER("ReadAnswer", Sender.LEADER_OR_CANDIDATE, Ranges.LEFT_TO_PART, Queued.CONTROL),
    CLOCK("Clock", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    TERM_CLOCK("TermClock", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    FORWARD("Forward", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.BULK),
    FORWARD_RUN("ForwardRun", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.BULK),
    FORWARD_REFUSAL("ForwardRefusal", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    CHANGE_REQUEST("ChangeRequest", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    CHANGE_ANSWER("ChangeAnswer", Sender.LEADER_OR_CANDIDATE, Ranges.LEFT_TO_PART, Queued.CONTROL),
    DIGEST_QUESTION("DigestQuestion", Sender.LEADER_OR_CANDIDATE, Ranges.LEFT_TO_PART, Queued.CONTROL),
    DIGEST_ANSWER("DigestAnswer", Sender.ANY_PEER, Ranges.LEFT_TO_PART, Queued.CONTROL),
    LEADER_COUNT("LeaderCount", Sender.HOST, Ranges.LEFT_TO_PART, Queued.CONTROL),
    GROUP_NOTICE("GroupNotice", Sender.HOST, Ranges.LEFT_TO_PART, Queued.CONTROL);

    /** Says whose frames pass the fences of {@code Inbox}. */
    enum Sender {
        /** The handshake comes before both fences, which judge a peer by it. */
        UNKNOWN_PEER,
        /** Both fences let the message pass, even from a peer that is barred from leading. */
        ANY_PEER,
        /** Both fences drop the message if its sender may belong to another founding. */
        LEADER_OR_CANDIDATE,
        /** {@code Switchboard} takes the message, and a member drops it. */
        HOST
    }

    /** Says whether {@code FieldRanges} checks the fixed fields before a part sees them. */
    enum Ranges {
        CHECKED, LEFT_TO_PART
    }

    /** Says how a host queues the message for its member. */
    public enum Queued {
        /** A short message may use the room that is reserved for the time when the host's budget is spent. */
        CONTROL,
        /** As {@link #CONTROL}, and the member leaves the shared loop, since it may have to force a vote. */
        ELECTION,
        /** Commands and snapshots must leave the reserved room free. */
        BULK
    }

    /** The zeros after the fixed fields stand for empty groups and data, and exceed the length of a heartbeat. */
    private static final int FRAME_BYTES = 2 << 10;

    final String message;
    final Sender sender;
    final Ranges ranges;
    public final Queued queued;

    MessageRule(String message, Sender sender, Ranges ranges, Queued queued) {
        this.message = message;
        this.sender = sender;
        this.ranges = ranges;
        this.queued = queued;
    }

    /** Returns a frame of this message with an empty envelope. Its terms are 1, and its other fields are 0. */
    public MutableDirectBuffer newFrame() throws ReflectiveOperationException {
        final MutableDirectBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES]);
        final Class<?> type = Class.forName("io.balsa.raft.wire." + message + "Encoder");
        final Object encoder = type.getConstructor().newInstance();
        type.getMethod("wrapAndApplyHeader", MutableDirectBuffer.class, int.class, MessageHeaderEncoder.class)
            .invoke(encoder, frame, 0, new MessageHeaderEncoder());
        for (final Method setter : type.getMethods()) {
            if (Set.of("term", "entryTerm").contains(setter.getName())) {
                setter.invoke(encoder, 1L);
            }
        }
        return frame;
    }
}
