package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.balsa.node.GroupMembers;
import io.balsa.node.GroupMembers.Member;
import io.balsa.node.GroupMembers.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a newcomer repeats, and what it takes for an answer. */
class AdmissionTest {
    @TempDir
    private Path dir;
    private final List<String> said = new ArrayList<>();
    private List<Member> members = List.of();
    private long membersIndex = 5;
    private boolean uncommitted;
    private boolean hasLog;

    private Admission start(boolean learns) {
        return new Admission(new Admission.Applicant("node", 3, learns, dir, hasLog, () -> false), this::group,
            said::add);
    }

    private GroupMembers group() {
        return new GroupMembers(0, 1, "1", Durability.FORCED, 2, membersIndex, false, members, uncommitted);
    }

    private static Supplier<GroupMembers> refused(String reason) {
        return () -> {
            throw new Admission.Refusal(new IllegalArgumentException(reason));
        };
    }

    @Test
    void aMarkerThatCannotBeOpenedDoesNotCountAsAbsent() throws Exception {
        final Path marker = dir.resolve(".admitted");
        Files.createSymbolicLink(marker, marker);
        final RaftException refused = assertThrows(RaftException.class, () -> start(false));
        assertTrue(refused.toString().contains(marker + " cannot be read"), refused::toString);
    }

    @Test
    void silenceAndAnotherChangeAreWorthRepeatingAndAWrongRequestIsNot() {
        final Admission admission = start(false);
        assertTrue(admission.ask(() -> {
            throw new IllegalStateException("no answer");
        }));
        assertTrue(admission.ask(refused("another change is under way, from voters [0] to [0, 1]")));
        assertTrue(admission.poll());
        assertFalse(admission.ask(refused("node 7 has no vote to pass on")));
        assertEquals("node 3 is refused, and asks again only at its next start: node 7 has no vote to pass on",
            said.getLast());
        assertTrue(start(false).ask(refused("no majority of those that would vote then answers now")));
        assertTrue(start(false).ask(refused("this node is stopping; ask another")));
    }

    @Test
    void aCancelledNewcomerAsksNoMoreAlsoAfterARestart() {
        assertFalse(start(false).ask(refused("another caller cancelled this change; ask again if it is still wanted")));
        assertTrue(said.getLast().contains("stays out"), said::toString);
        assertFalse(start(false).ask(() -> fail("it asks again")));
    }

    @Test
    void aCancellationBetweenTwoRequestsShowsInTheMembers() {
        final Admission admission = start(false);
        members = List.of(new Member(3, Role.JOINING, "a:1", ""));
        assertTrue(admission.poll());
        members = List.of();
        membersIndex++;
        assertFalse(admission.ask(() -> fail("it asks again")));
        assertFalse(admission.poll());
        assertTrue(said.getLast().contains("stays out"), said::toString);
    }

    @Test
    void aListingThatIsLostWithItsLeaderIsAskedForAgain() {
        final Admission admission = start(true);
        members = List.of(new Member(3, Role.LEARNER, "a:1", ""));
        uncommitted = true;
        assertTrue(admission.poll());
        members = List.of();
        uncommitted = false;
        membersIndex++;
        assertTrue(admission.poll());
        assertTrue(admission.ask(refused("no majority")));
        hasLog = true;
        assertTrue(start(true).ask(refused("no majority")), "it has received the entry, and is restarted");
    }

    @Test
    void aDeposedLeaderThatLacksTheListingProvesNothing() {
        members = List.of(new Member(3, Role.JOINING, "a:1", ""));
        assertTrue(start(false).poll());
        members = List.of();
        membersIndex--;
        assertTrue(start(false).poll());
        assertEquals(List.of(), said);
    }

    @Test
    void aLearnerThatJoinedUnderAVersionWithoutTheMarkAsksNoMore() {
        hasLog = true;
        final Admission admission = start(true);
        assertFalse(admission.ask(() -> fail("it asks again")));
        assertFalse(admission.poll());
        assertTrue(said.getLast().contains("stays out"), said::toString);
    }

    @Test
    void aRemovedLearnerStaysOutAfterARestart() {
        assertFalse(start(true).ask(this::group));
        assertEquals(List.of("node 3 is a member of the cluster now"), said);
        membersIndex++;
        final Admission restarted = start(true);
        assertFalse(restarted.ask(() -> fail("it asks again")));
        assertFalse(restarted.poll());
        assertTrue(said.getLast().contains("stays out"), said::toString);
    }
}
