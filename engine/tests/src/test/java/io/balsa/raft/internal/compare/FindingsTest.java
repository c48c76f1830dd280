package io.balsa.raft.internal.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.raft.shared.StateContents;
import org.junit.jupiter.api.Test;

/** Checks the verdicts and the lines that follow from a series of rounds. */
class FindingsTest {
    private static final long HOUR_NS = 3_600_000_000_000L;
    private static final Answer A = state(Map.of("carts", 1L, "stock", 10L));
    private static final Answer B = state(Map.of("carts", 2L, "stock", 10L));
    private static final Answer C = state(Map.of("carts", 1L, "stock", 20L));

    private final Findings findings = new Findings();
    private long index;
    private long nowNs;

    private static Answer state(Map<String, Long> components) {
        return Answer.of(new StateContents.Digest(1, new TreeMap<>(components), 1, new TreeMap<>()),
            new Fingerprint(false, 1, new TreeMap<>()));
    }

    /** Ends a round among nodes 0 to 2 and any further ones that answer. Returns whether it warned. */
    private boolean warns(Answer... byNode) {
        final SortedMap<Integer, Answer> answers = new TreeMap<>();
        for (int node = 0; node < byNode.length; node++) {
            answers.put(node, byNode[node]);
        }
        final Notice before = findings.notice();
        index++;
        findings.onRound(index, answers, byNode.length >= 3, node -> true, nowNs);
        return findings.notice() != before && findings.notice().isWarning();
    }

    private void assertFinding(String rest) {
        assertEquals(Optional.of("the members' states differ after entry " + rest), findings.describe());
    }

    @Test
    void aFindingListsEachGroupAndOnlyTheComponentsThatDiffer() {
        assertFalse(warns(A, A, A));
        assertTrue(warns(B, A, A));
        assertFinding("2, in carts: nodes [0] against [1, 2]; all were equal after entry 1");
        assertTrue(warns(A, B, C, A));
        assertFinding("3, in carts, stock: nodes [0, 3] against [1] against [2]; all were equal after entry 1");
    }

    @Test
    void aComponentThatOneMemberLacksIsNamedAndAStateWithoutComponentsHasNoName() {
        assertTrue(warns(state(Map.of("carts", 1L)), A));
        assertFinding("1, in stock: nodes [0] against [1]; no entry is known after which all were equal");
        assertTrue(warns(state(Map.of("", 1L)), state(Map.of("", 2L))));
        assertFinding("2: nodes [0] against [1]; no entry is known after which all were equal");
    }

    @Test
    void aRoundWithOneDigestCountsAsNothing() {
        assertFalse(warns(A));
        assertEquals(Verdict.NONE, findings.verdict());
        assertTrue(warns(A, A, B));
        final Verdict found = findings.verdict();
        assertFalse(warns(A));
        assertEquals(found, findings.verdict());
    }

    @Test
    void aRoundThatLacksAMemberNeitherClearsAFindingNorCountsAsEqual() {
        assertFalse(warns(A, A));
        assertTrue(warns(A, A, B));
        assertFalse(warns(A, A));
        assertFinding("2, in carts: nodes [0, 1] against [2]; no entry is known after which all were equal");
        assertFalse(warns(A, A, A));
        assertEquals(new Verdict(4, 4, null), findings.verdict());
        assertEquals(new Notice(false, "the states of nodes [0, 1, 2] are equal again after entry 4"),
            findings.notice());
    }

    @Test
    void aFindingKeepsItsMajorityWhileAMemberIsMissing() {
        assertTrue(warns(A, B, A));
        assertFalse(warns(A, B));
        assertFinding("1, in carts: nodes [0, 2] against [1]; no entry is known after which all were equal");
        nowNs = HOUR_NS;
        assertTrue(warns(A, B));
        assertFinding("1, in carts: nodes [0, 2] against [1]; no entry is known after which all were equal");
        assertFalse(warns(A, B, A));
    }

    @Test
    void membersThatAgreedAreReportedAtOnceWhileAnotherIsMissing() {
        assertTrue(warns(A, A, B));
        assertTrue(warns(A, C));
        assertFinding("2, in stock: nodes [0] against [1]; no entry is known after which all were equal");
        assertFalse(warns(A, A));
        assertTrue(findings.describe().isPresent(), "node 2 has yet to be found equal");
    }

    @Test
    void anotherComponentIsReportedAtOnceWhileAMemberIsMissing() {
        assertTrue(warns(A, B, A));
        assertTrue(warns(A, C));
        assertFinding("2, in stock: nodes [0] against [1]; no entry is known after which all were equal");
    }

    @Test
    void membersThatMissedTheFindingsRoundAreNamedOnceTheyDiffer() {
        final Answer third = state(Map.of("carts", 3L, "stock", 10L));
        final Answer fourth = state(Map.of("carts", 4L, "stock", 10L));
        assertTrue(warns(A, A, A, A, B));
        assertTrue(warns(A, B));
        assertTrue(warns(A, B, third, fourth));
        assertFinding("3, in carts: nodes [0] against [1] against [2] against [3]; no entry is known after which all"
            + " were equal");
    }

    @Test
    void theSameFindingIsRepeatedAfterAnHour() {
        assertTrue(warns(A, A, B));
        nowNs = HOUR_NS - 1;
        assertFalse(warns(A, A, B));
        nowNs = HOUR_NS;
        assertTrue(warns(A, A, B));
        assertFalse(warns(A, A, B));
    }

    @Test
    void aFindingThatKeepsChangingWarnsEightTimesInAnHour() {
        for (int hour = 0; hour < 2; hour++) {
            for (int round = 0; round < 20; round++) {
                assertEquals(round < 8, warns(A, A, round % 2 == 0 ? B : C));
            }
            nowNs += HOUR_NS;
        }
    }

    @Test
    void anOlderVerdictIsNotAdopted() {
        assertTrue(warns(A, A, B));
        final Verdict older = findings.verdict();
        assertFalse(warns(A, A, A));
        findings.adopt(older, nowNs);
        assertNull(findings.verdict().finding());
    }

    @Test
    void onlyTheDigestsWithTheCommonestRulesAreCompared() {
        final Answer byOtherRules =
            Answer.of(new StateContents.Digest(2, B.components(), 1, new TreeMap<>()),
                new Fingerprint(false, 2, new TreeMap<>()));
        assertFalse(warns(A, A, byOtherRules));
        assertFalse(warns(A, byOtherRules));
        assertEquals(new Verdict(2, 0, null), findings.verdict());
    }
}
