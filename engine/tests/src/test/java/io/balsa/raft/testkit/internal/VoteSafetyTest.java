package io.balsa.raft.testkit.internal;

import static io.balsa.raft.spi.VoteStore.NOBODY;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.VoteSafety;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.RequestVoteEncoder;
import io.balsa.raft.wire.VoteEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks which second votes of one server in one term the simulator reports. */
class VoteSafetyTest {
    private static final int SELF = 1;
    private static final long TERM = 26;

    private final VoteSafety check = new VoteSafety();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    @Test
    void aCandidateThatLostItsDiskHasOneMoreVote() {
        campaign();
        rebuild(SELF);
        assertDoesNotThrow(() -> voteFor(2));
        assertReported("n0 after n2", () -> voteFor(0));
    }

    @Test
    void aCandidateThatKeptItsDiskStaysBound() {
        campaign();
        rebuild(2);
        assertReported("n2 after n1", () -> voteFor(2));
    }

    @Test
    void aCandidateOnAnOlderCopyOfItsDiskStaysBound() {
        campaign();
        check.onPersist(SELF, TERM - 1, NOBODY, TERM, 2);
        assertReported("n2 after n1", () -> voteFor(2));
    }

    @Test
    void aVoteForAnotherServerOutlastsTheDisk() {
        campaign(0);
        voteFor(0);
        rebuild(SELF);
        assertReported("n2 after n0", () -> voteFor(2));
        assertReported("n1 after n0", this::campaign);
    }

    @Test
    void aVoteEndsOnlyWithTheDisksOfBothCandidateAndVoter() {
        campaign(0);
        voteFor(0);
        rebuild(0);
        assertReported("n2 after n0", () -> voteFor(2));
        rebuild(SELF);
        assertDoesNotThrow(() -> voteFor(2));
    }

    @Test
    void theVoteOfALeaderOutlastsTheDisk() {
        campaign();
        lead();
        rebuild(SELF);
        assertReported("n2 after n1", () -> voteFor(2));
    }

    @Test
    void aForgottenCandidacyMustNotWinAfterTheSecondVote() {
        campaign();
        rebuild(SELF);
        voteFor(2);
        assertReported("n1 after n2", this::lead);
    }

    private static void assertReported(String candidates, Executable step) {
        assertEquals("n1 votes in term 26 for " + candidates, assertThrows(Violation.class, step).getMessage());
    }

    private void rebuild(int node) {
        check.onPersist(node, 0, NOBODY, TERM - 1, NOBODY);
    }

    private void campaign() {
        campaign(SELF);
    }

    private void campaign(int node) {
        send(new RequestVoteEncoder().wrapAndApplyHeader(buffer, 0, header).term(TERM).preVote(BooleanType.NO)
            .envelope().from(node).to(2), node);
    }

    private void voteFor(int candidate) {
        send(new VoteEncoder().wrapAndApplyHeader(buffer, 0, header).term(TERM).preVote(BooleanType.NO)
            .granted(BooleanType.YES).envelope().from(SELF).to(candidate), candidate);
    }

    private void lead() {
        send(new AppendEntriesEncoder().wrapAndApplyHeader(buffer, 0, header).term(TERM).envelope().from(SELF).to(0),
            SELF);
    }

    private void send(EnvelopeEncoder envelope, int durableVote) {
        final FrameView frame = new FrameView();
        frame.wrap(envelope.buffer(), 0);
        check.onSend(frame, TERM, durableVote);
    }
}
