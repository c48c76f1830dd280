package io.balsa.raft.internal.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.compare.Verdict.Finding;
import io.balsa.raft.wire.DigestQuestionDecoder;
import io.balsa.raft.wire.DigestQuestionEncoder;
import org.jspecify.annotations.Nullable;

/**
 * Holds a leader's DigestQuestion.
 *
 * @param serial rises with each new question of the term, and comes back in the answer
 * @param index the entry of the open round, or 0 if the question only brings the verdict
 * @param values the size of the state at the last round, or 0
 */
record Question(long term, long serial, long index, long values, Verdict verdict, Ruling ruling) {
    private static final Finding NO_FINDING = new Finding(0, 0, Map.of(), "");
    /** Exceeds any place of {@link Findings}. A longer one might not fit a frame once its receiver leads. */
    private static final int MAX_PLACE_BYTES = 3 << 10;

    void writeTo(DigestQuestionEncoder message) {
        final Finding finding = verdict.finding() == null ? NO_FINDING : verdict.finding();
        message.term(term).serial(serial).index(index).stateValues(values).comparedIndex(verdict.index())
            .equalIndex(verdict.equalIndex()).differedIndex(finding.index()).warnedIndex(finding.warnedIndex());
        final DigestQuestionEncoder.NodesEncoder nodes = message.nodesCount(finding.sides().size());
        finding.sides().forEach((node, side) -> nodes.next().nodeId(node).side(side));
        final byte[] binding = ruling.encode();
        message.place(finding.place()).putRuling(binding, 0, binding.length);
    }

    /** Reads a message that ends at the offset {@code end}, or returns null if it is malformed. */
    static @Nullable Question read(DigestQuestionDecoder message, int end) {
        if (message.limit() + DigestQuestionDecoder.NodesDecoder.HEADER_SIZE > end
            || (message.index() | message.stateValues() | message.comparedIndex()) < 0) {
            return null;
        }
        final DigestQuestionDecoder.NodesDecoder group = message.nodes();
        final long placeAt = message.limit() + (long) group.count() * group.actingBlockLength()
            + DigestQuestionDecoder.placeHeaderLength();
        if (group.actingBlockLength() < DigestQuestionDecoder.NodesDecoder.sbeBlockLength() || placeAt > end
            || group.count() > Rows.MAX + 1) {
            return null;
        }
        final Map<Integer, Integer> sides = new TreeMap<>();
        while (group.hasNext()) {
            sides.put(group.next().nodeId(), group.side());
        }
        if (message.placeLength() > end - placeAt) {
            return null;
        }
        final String place = message.place();
        final Ruling ruling = LastField.read(message.buffer(), message.limit(), end, Ruling::decode);
        if (ruling == null || place.getBytes(UTF_8).length > MAX_PLACE_BYTES) {
            return null;
        }
        final Finding finding = message.differedIndex() == 0 ? null
            : new Finding(message.differedIndex(), message.warnedIndex(), sides, place);
        return new Question(message.term(), message.serial(), message.index(), message.stateValues(),
            new Verdict(message.comparedIndex(), message.equalIndex(), finding), ruling);
    }
}
