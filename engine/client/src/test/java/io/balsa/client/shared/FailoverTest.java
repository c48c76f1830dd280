package io.balsa.client.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.client.shared.Failover.Attempt;
import org.junit.jupiter.api.Test;

final class FailoverTest {
    private static final long ATTEMPT_NS = 10 * Failover.PAUSE_NS;
    /** The clock overflows during the first attempt. */
    private long nowNs = Long.MAX_VALUE - 1;
    private final List<String> members = new ArrayList<>(List.of("a", "b", "c"));
    private final Failover<String> failover = new Failover<>(() -> members, "b", ATTEMPT_NS, nowNs);

    @Test
    void silentMembersAreAskedInTurn() {
        expectAfter(0, "b");
        expectAfter(ATTEMPT_NS, "c");
        expectAfter(ATTEMPT_NS, "a");
        members.add(1, "new");
        assertEquals(4, expectAfter(ATTEMPT_NS, "new").number());
        assertFalse(failover.wasRefused());
    }

    @Test
    void aHintIsFollowedAtOnceEvenToAnUnknownMember() {
        failover.onRefused(expectAfter(0, "b"), Optional.of("x"), nowNs);
        expectAfter(0, "x");
        expectAfter(ATTEMPT_NS, "a");
        assertTrue(failover.wasRefused());
    }

    @Test
    void aRefusalThatNamesNoOtherMemberIsFollowedByAPause() {
        failover.onRefused(expectAfter(0, "b"), Optional.empty(), nowNs);
        failover.onRefused(expectAfter(Failover.PAUSE_NS, "c"), Optional.of("c"), nowNs);
        expectAfter(Failover.PAUSE_NS, "c");
    }

    @Test
    void aLateRefusalBringsNothingForwardAndItsHintIsUsedOnce() {
        final Attempt<String> first = expectAfter(0, "b");
        final Attempt<String> second = expectAfter(ATTEMPT_NS, "c");
        expectAfter(ATTEMPT_NS, "a");
        failover.onRefused(first, Optional.of("c"), nowNs);
        failover.onRefused(second, Optional.empty(), nowNs);
        expectAfter(ATTEMPT_NS, "c");
        expectAfter(ATTEMPT_NS, "a");
    }

    @Test
    void onlyAnAttemptThatAwaitsItsAnswerIsProlonged() {
        failover.prolong(ATTEMPT_NS, nowNs);
        expectAfter(0, "b");
        failover.prolong(1, nowNs);
        assertEquals(nowNs + ATTEMPT_NS, failover.dueNs());
        failover.prolong(2 * ATTEMPT_NS, nowNs);
        failover.onRefused(expectAfter(2 * ATTEMPT_NS, "c"), Optional.of("b"), nowNs);
        failover.prolong(ATTEMPT_NS, nowNs);
        expectAfter(0, "b");
    }

    @Test
    void aSilentHintCostsOneAttemptInEachRound() {
        failover.onRefused(expectAfter(0, "b"), Optional.of("x"), nowNs);
        expectAfter(0, "x");
        failover.onRefused(expectAfter(ATTEMPT_NS, "a"), Optional.of("x"), nowNs);
        failover.onRefused(expectAfter(Failover.PAUSE_NS, "c"), Optional.of("x"), nowNs);
        failover.onRefused(expectAfter(Failover.PAUSE_NS, "a"), Optional.of("x"), nowNs);
        expectAfter(0, "x");
    }

    @Test
    void everyMemberGetsItsTurnWhateverTheOthersName() {
        final List<String> hints = List.of("a", "b", "c", "x");
        members.add("leader");
        for (int choice = 0; choice < 64; choice++) {
            final Map<String, String> named =
                Map.of("a", hints.get(choice % 4), "b", hints.get(choice / 4 % 4), "c", hints.get(choice / 16));
            final Failover<String> search = new Failover<>(() -> members, "a", ATTEMPT_NS, nowNs);
            Attempt<String> attempt = search.poll(nowNs).orElseThrow();
            while (!attempt.member().equals("leader")) {
                assertTrue(attempt.number() <= 2 * named.size(), named::toString);
                if (named.containsKey(attempt.member())) {
                    search.onRefused(attempt, Optional.ofNullable(named.get(attempt.member())), nowNs);
                }
                nowNs = search.dueNs();
                attempt = search.poll(nowNs).orElseThrow();
            }
        }
    }

    private Attempt<String> expectAfter(long waitNs, String member) {
        assertEquals(Optional.empty(), failover.poll(nowNs + waitNs - 1));
        nowNs += waitNs;
        final Attempt<String> attempt = failover.poll(nowNs).orElseThrow();
        assertEquals(member, attempt.member());
        return attempt;
    }
}
