package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.call.ChangeRules;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a change makes of the members, step by step, until it is done. */
class ChangeTest {
    private static final Membership THREE = members("1v 2v 3v");

    /** Such as "1v 2vw": ids, and v for one that votes, o for one that voted before, w for one that will. */
    private static Membership members(String words) {
        return Membership.of(2, Stream.of(words.split(" ")).map(word -> {
            final int id = Integer.parseInt(word.replaceAll("\\D", ""));
            return new Member(id, word.contains("v"), word.contains("o"), word.contains("w"), 100 + id,
                "h" + id + ":1", 0);
        }).toList());
    }

    private static String words(Membership members) {
        return members.members().stream().map(member -> member.id() + (member.votes() ? "v" : "")
            + (member.voted() ? "o" : "") + (member.willVote() ? "w" : "")).collect(Collectors.joining(" "));
    }

    /** The members as asked for, in the joint phase, and after it. */
    private static List<String> steps(Change change, Membership from) {
        final Members asked = new Members(ChangeRules.next(change, from));
        final Members joint = asked.joint();
        assertFalse(ChangeRules.isDone(change, joint.membership()));
        assertTrue(ChangeRules.isDone(change, joint.settled().membership()));
        return Stream.of(asked, joint, joint.settled()).map(step -> words(step.membership())).toList();
    }

    @Test
    @DisplayName("voters change by way of a phase in which the old and the new ones decide")
    void votersChangeByWayOfAJointPhase() {
        assertEquals(List.of("1vw 2vw 3v 4w", "1vo 2vo 3o 4v", "1v 2v 4v"), steps(Change.replace(3, 4, "h4:1"), THREE));
        assertEquals(List.of("1vw 2vw 3vw 4w", "1vo 2vo 3vo 4v", "1v 2v 3v 4v"), steps(Change.add(4, "h4:1"), THREE));
        assertEquals(List.of("1v 2vw 3vw", "1o 2vo 3vo", "2v 3v"), steps(Change.remove(1), THREE));
        assertEquals(List.of("1vw 2vw 3vw 9w", "1vo 2vo 3vo 9v", "1v 2v 3v 9v"),
            steps(Change.add(9, "h9:1"), members("1v 2v 3v 9")), "a member without a vote gets one");
    }

    @Test
    @DisplayName("members without a vote come and go, and addresses change, in one entry")
    void whatLeavesTheVotersAloneIsOneEntry() {
        assertEquals("1v 2v 3v 4", words(ChangeRules.next(Change.addLearner(4, "h4:1"), THREE)));
        assertEquals("1v 2v 3v", words(ChangeRules.next(Change.remove(4), members("1v 2v 3v 4"))));
        final Membership moved = ChangeRules.next(Change.move(2, "elsewhere:7"), members("1v 2 3v"));
        assertEquals("1v 2 3v", words(moved), "its roles stay");
        assertEquals("elsewhere:7", moved.find(2).orElseThrow().address());
        assertTrue(ChangeRules.isDone(Change.move(2, "elsewhere:7"), moved));
    }

    @Test
    @DisplayName("what waits for a newcomer is cancelled, and then everybody is what he was")
    void aWaitForANewcomerIsCancelled() {
        final Membership waiting = ChangeRules.next(Change.replace(3, 4, "h4:1"), members("1v 2v 3v 7"));
        assertFalse(ChangeRules.isDone(Change.cancel(), waiting));
        assertEquals("1v 2v 3v 7", words(ChangeRules.next(Change.cancel(), waiting)));
        assertTrue(ChangeRules.isDone(Change.cancel(), THREE));
    }

    @Test
    @DisplayName("what makes no sense is refused, and the message says why")
    void whatMakesNoSenseIsRefused() {
        final String stranger = refusal(Change.remove(9), THREE);
        assertTrue(stranger.contains("node 9 is no member") && stranger.contains("[1, 2, 3]"), stranger);
        assertTrue(refusal(Change.replace(2, 2, "h2:1"), THREE).contains("BalsaNode.rebuild(true)"));
        assertTrue(refusal(Change.remove(1), members("1v 2")).contains("the only one that votes"));
        assertTrue(refusal(Change.move(9, "h:1"), THREE).contains("no member"));
    }

    private static String refusal(Change change, Membership now) {
        return assertThrows(IllegalArgumentException.class, () -> ChangeRules.next(change, now)).getMessage();
    }
}
