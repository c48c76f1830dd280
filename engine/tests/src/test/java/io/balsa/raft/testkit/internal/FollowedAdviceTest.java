package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.balsa.raft.Change;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.SimLab;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator who knows only the text of the troubles brings three voters of {@code MEMORY_QUORUM} back. */
class FollowedAdviceTest {
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final int SETTLE_MS = 3_000;
    private static final int MAX_ROUNDS = 4;

    /** What has become of node 2 when the group loses its majority. */
    enum Fate {
        VOTER, CRASHED, LOG_LOST, VOTE_LOST, DOWN, EMPTY_FOLLOWER, FOLLOWER, EMPTY_JOINER, STOPPED_JOINER,
        CRASHED_JOINER, OTHER_DURABILITY
    }

    private final SimLab<Long> lab =
        new SimLab<>(SimLab.Options.of(3).withNoOpPerTerm(true).withDurability(Durability.MEMORY_QUORUM), 1,
            server -> new Registers(), false);
    private final Set<Integer> recovering = new HashSet<>();
    private final Set<Integer> emptied = new HashSet<>();

    static List<Arguments> situations() {
        final List<Arguments> situations = new ArrayList<>();
        for (final Fate fate : Fate.values()) {
            for (final boolean rebuilds : List.of(false, true)) {
                for (final int asked : ALL) {
                    situations.add(Arguments.of(fate, rebuilds, asked));
                }
            }
        }
        return situations;
    }

    @BeforeEach
    void found() {
        lab.sleep(SETTLE_MS);
        commit();
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @ParameterizedTest(name = "{0}, rebuild {1}, as node {2} advises")
    @MethodSource("situations")
    @Tag("slow")
    void everyStandingComesBack(Fate fate, boolean rebuilds, int asked) {
        prepare(fate);
        final long committed = status(0).commitIndex();
        lab.crash(0);
        if (asked == 1 && fate != Fate.VOTER) {
            lab.stop(1); // so that a member that still votes gives the advice
        } else {
            lab.crash(1);
        }
        disk(2).setRebuilds(rebuilds);
        ALL.stream().filter(id -> id != 2 || fate != Fate.DOWN).forEach(this::start);
        if (fate == Fate.DOWN) {
            start(1); // a voter would rightly wait for the silent node
        }

        followAdvice(asked);
        assertTrue(commit() > committed);
        final boolean needsNewDirectory =
            fate == Fate.EMPTY_JOINER || fate == Fate.CRASHED_JOINER || fate == Fate.OTHER_DURABILITY;
        assertEquals(needsNewDirectory ? Set.of(2) : Set.of(), emptied);
    }

    /** Leaves node 2 down, with the directory of that fate. */
    private void prepare(Fate fate) {
        switch (fate) {
            case VOTER -> lab.stop(2);
            case CRASHED, DOWN -> lab.crash(2);
            case LOG_LOST, VOTE_LOST -> wipe(2, disk -> disk.rebuild(fate == Fate.VOTE_LOST));
            case EMPTY_FOLLOWER -> wipe(2, SimDisk::replace);
            case EMPTY_JOINER -> wipe(2, SimDisk::join);
            case FOLLOWER, CRASHED_JOINER -> {
                catchUpAfter(fate == Fate.FOLLOWER ? SimDisk::replace : SimDisk::join);
                lab.crash(2);
            }
            case STOPPED_JOINER -> {
                catchUpAfter(SimDisk::join);
                lab.stop(2);
            }
            case OTHER_DURABILITY -> {
                wipe(2, disk -> disk.rebuild(true));
                disk(2).format(Durability.FORCED);
            }
        }
    }

    @ParameterizedTest(name = "as node {0} advises")
    @ValueSource(ints = {0, 2})
    void aWipedVoterOfAnotherDurabilityComesBackUnderALeader(int asked) {
        prepare(Fate.OTHER_DURABILITY);
        start(2);
        followAdvice(asked);
        assertEquals(Set.of(2), emptied);
        assertEquals(Set.of(), recovering);
    }

    @Test
    void aVoterWhoseDirectoryIsLostNeedsOneStart() {
        ALL.forEach(lab::crash);
        List.of(0, 1).forEach(id -> obey(id, "RaftConfig.unsafeRecovery"));
        lab.sleep(SETTLE_MS);
        obey(2, trouble(0));
        lab.sleep(SETTLE_MS);
        assertEquals(Set.of(2), emptied);
        assertTrue(ALL.stream().allMatch(lab::isVoter), trouble(0));
        commit();
    }

    @Test
    void aNewcomerThatHasMissedItsPromotionComesBack() {
        makeALearner();
        final int leader = leader();
        change(Change.add(2, lab.insides().world().network().addressOf(2)));
        while (status(leader).members().membership().find(2).filter(Member::votes).isEmpty()) {
            lab.scripts().sleepNs(10_000); // the lab's time limit ends this loop
        }
        lab.crash(2);
        assertFalse(lab.isVoter(2));
        lab.sleep(SETTLE_MS);
        ALL.forEach(this::start);
        followAdvice(0);
        commit();
    }

    @Test
    void aLearnerNamesOnlyTheVoters() {
        makeALearner();
        ALL.forEach(this::start);
        lab.sleep(SETTLE_MS);
        assertTrue(trouble(2).endsWith("Restart node 0 and node 1 once with RaftConfig.unsafeRecovery"), trouble(2));
        final String advice = trouble(2);
        List.of(0, 1).forEach(id -> obey(id, advice));
        lab.sleep(SETTLE_MS);
        commit();
    }

    private void makeALearner() {
        change(Change.remove(2));
        lab.sleep(SETTLE_MS);
        wipe(2, SimDisk::join);
        start(2);
        change(Change.addLearner(2, lab.insides().world().network().addressOf(2)));
        lab.sleep(SETTLE_MS);
        commit();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the tests look at the members
    private void change(Change change) {
        lab.insides().world().nodes().get(leader()).process().orElseThrow().agent().change(change);
    }

    @Test
    void allWarnBeforeTheLongestLogIsMovedAway() {
        catchUpAfter(SimDisk::join);
        lab.slowDownLog(0, 1_000_000);
        lab.slowDownLog(1, 1_000_000);
        commit();
        ALL.forEach(lab::crash);
        disk(2).setRebuilds(true);
        ALL.forEach(this::start);
        lab.sleep(SETTLE_MS);
        ALL.forEach(id -> assertTrue(trouble(id).contains("loses entries that only node 2"), trouble(id)));
    }

    @Test
    void aGroupWithoutDataIsToldToBootstrap() {
        ALL.forEach(id -> wipe(id, SimDisk::replace));
        ALL.forEach(this::start);
        lab.sleep(SETTLE_MS);
        for (final int id : ALL) {
            assertTrue(trouble(id).endsWith("on a new directory with BalsaNode.bootstrap(true)"), trouble(id));
            assertFalse(trouble(id).contains("unsafeRecovery"), trouble(id));
        }
    }

    @Test
    void aJoinerThatWaitsForItsGroupRaisesNoAlarm() {
        wipe(2, SimDisk::join);
        lab.restart(2);
        lab.sleep(SETTLE_MS);
        assertEquals("", trouble(2));
    }

    /** Does what {@code asked} says until all vote. Node 0 speaks for a node that is down or knows too little. */
    private void followAdvice(int asked) {
        lab.sleep(SETTLE_MS);
        for (int round = 0; !ALL.stream().allMatch(lab::isVoter); round++) {
            final boolean mayBeSilent = lab.status(asked).filter(status -> status.lastIndex() > 0).isEmpty();
            final int adviser = (mayBeSilent && trouble(asked).isEmpty())
                || trouble(asked).contains("node 0 has a newer list") ? 0 : asked;
            final String advice = trouble(adviser);
            assertNotEquals("", advice);
            assertTrue(round < MAX_ROUNDS, "the advice goes in a circle: " + advice);
            assertFalse(advice.contains("loses entries"), advice);
            for (final String sentence : advice.replace("this node", "node " + adviser).split("\\. ", -1)) {
                if (sentence.matches("(Start|Restart|Stop|The log of) .*")) {
                    ALL.stream().filter(id -> sentence.contains("node " + id)).forEach(id -> obey(id, sentence));
                }
            }
            lab.sleep(SETTLE_MS);
        }
        ALL.forEach(id -> assertEquals("", trouble(id)));
    }

    private void obey(int id, String sentence) {
        boolean changesSomething = !lab.isUp(id);
        lab.stop(id);
        if (sentence.contains(" away") || sentence.contains(" is lost")) {
            changesSomething |= emptied.add(id);
            disk(id).rebuild(true);
            disk(id).format(sentence.contains("durability(MEMORY_QUORUM)") || sentence.endsWith("and durability")
                ? Durability.MEMORY_QUORUM : Durability.FORCED);
        }
        if (sentence.contains("rebuild(true)")) {
            changesSomething |= !disk(id).rebuilds();
            disk(id).setRebuilds(true);
        }
        if (sentence.contains("unsafeRecovery")) {
            changesSomething |= recovering.add(id);
            lab.tellToRecoverUnsafely(id, true);
        }
        assertTrue(changesSomething, "node " + id + " has done this already: " + sentence);
        start(id);
    }

    private void catchUpAfter(Consumer<SimDisk> loss) {
        wipe(2, loss);
        start(2);
        lab.sleep(SETTLE_MS);
        commit();
    }

    /** Has all members apply a command, and returns its index. */
    private long commit() {
        final long index = lab.start(leader(), Registers.command(lab.random(), 0, 64)).index();
        lab.sleep(500);
        ALL.forEach(id -> assertEquals(index, status(id).appliedIndex()));
        return index;
    }

    private int leader() {
        return ALL.stream().filter(id -> status(id).role() == Role.LEADER).findFirst().orElseThrow();
    }

    private void wipe(int id, Consumer<SimDisk> loss) {
        lab.crash(id);
        loss.accept(disk(id));
    }

    private void start(int id) {
        lab.restart(id);
        lab.connect(id);
    }

    private SimDisk disk(int id) {
        return lab.insides().world().nodes().get(id).disk();
    }

    private RaftStatus status(int id) {
        return lab.status(id).orElseThrow();
    }

    private String trouble(int id) {
        return lab.status(id).flatMap(RaftStatus::quorumTrouble).orElse("");
    }
}
