package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;

import io.balsa.admin.ChangeWords;
import io.balsa.admin.Json;
import io.balsa.admin.LeaderHandler.Verdict;
import io.balsa.aeron.Endpoint;
import io.balsa.node.GroupMembers;

/**
 * Writes and reads the messages about the coordinators' group. They are never logged, so they are text beside the
 * messages of mapreduce.xml: words with a line feed between them.
 *
 * <pre>
 *  MR.GROUP STATUS              any coordinator: its status as JSON
 *  MR.GROUP CLUSTER             any coordinator: its cluster id, on a {@link ClusterEnvelope}
 *  MR.GROUP LINKS               the leader: where all members are asked; any other: no words
 *  MR.GROUP HANDOVER from [to]  the leader: an {@link Outcome}
 *  MR.GROUP LIST, ADD, ...      the leader: an {@link Outcome}; see {@link ChangeWords}
 * </pre>
 */
public final class GroupMessages {
    /** The first word of every question. */
    public static final String GROUP = "MR.GROUP";
    /** Asks a coordinator for its status. */
    public static final String STATUS = "STATUS";
    /** Asks the leader where all members are asked. */
    public static final String LINKS = "LINKS";
    /** Asks the leader to hand over. It names the leader that is meant, so that a repetition changes nothing. */
    public static final String HANDOVER = "HANDOVER";
    /** The words of all other questions. */
    public static final ChangeWords CHANGES = new ChangeWords(GROUP, address -> Endpoint.parse(address).port());

    /** A refusal may quote the question, and must fit a message. */
    private static final int MAX_QUESTION_BYTES = 4096;
    private static final byte[] PREFIX = encode(List.of(GROUP, ""));

    private GroupMessages() {
    }

    /**
     * Holds a coordinator's answer to a question for the leader.
     *
     * @param leader where the leader is asked, if this one does not lead; else empty
     */
    public record Outcome(Verdict verdict, String leader) {
        public byte[] encode() {
            return GroupMessages.encode(switch (verdict) {
                case Verdict.Done done -> List.of("DONE", Json.write(done.members()));
                case Verdict.NotLeader elsewhere -> List.of("NOTLEADER", leader);
                case Verdict.Refused refused -> List.of("REFUSED", refused.reason());
                case Verdict.Pending pending -> List.of("PENDING", "");
            });
        }

        static Outcome decode(byte[] message) {
            final String[] parts = new String(message, UTF_8).split("\n", 2);
            Layout.require(parts.length == 2);
            return switch (parts[0]) {
                case "DONE" -> new Outcome(new Verdict.Done(Json.read(parts[1], GroupMembers.class)), "");
                case "NOTLEADER" -> new Outcome(new Verdict.NotLeader(), parts[1]);
                case "REFUSED" -> new Outcome(new Verdict.Refused(parts[1]), "");
                case "PENDING" -> new Outcome(new Verdict.Pending(), "");
                default -> throw new IllegalArgumentException("an answer that this version does not know; upgrade it");
            };
        }
    }

    /** Whether a message is a question about the group. */
    public static boolean isQuestion(byte[] message) {
        return message.length >= PREFIX.length && message.length <= MAX_QUESTION_BYTES
            && Arrays.equals(message, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    public static byte[] encode(List<String> words) {
        return String.join("\n", words).getBytes(UTF_8);
    }

    public static List<String> decode(byte[] message) {
        return new String(message, UTF_8).lines().toList();
    }
}
