package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Asks for every change, of a server in every role, in every phase. Node 1 leads, 2 votes, 3 is a learner, and 4 and 5
 * are strangers. Nodes 3 to 5 are cut off, so that no newcomer catches up.
 */
@Tag("slow")
class ChangeTableTest {
    private static final Map<String, String> REFUSALS = Map.of("busy", "another change is under way, from voters [",
        "voter", "votes, and cannot", "votes", "votes already", "self", "its own place", "voteless", "has no vote to",
        "stranger", "is no member", "last", "the only one that votes", "late", "too late to cancel");

    private AgentGroup group;
    /** Whether the last change has left the group as it was, so that the next one can use it. */
    private boolean isInPhase;

    /** What goes on when the change is asked for. */
    enum Phase {
        SETTLED("vvl--"),
        /** Node 4 is to vote, and catches up. */
        NEWCOMER("vvln-"),
        /** Node 3 is to vote, and catches up. */
        PROMOTION("vvn--"),
        /** Node 2 is being removed: the joint entry is appended. */
        JOINT("v-l--");

        /** The members if nothing more is asked. */
        private final String members;

        Phase(String members) {
            this.members = members;
        }
    }

    /**
     * Each row has one outcome for each of the nodes 1 to 5: done, waits, or a key of {@link #REFUSALS}. The members
     * follow where they differ from the phase's own, by id: v is a voter, l a learner, n a newcomer, and - none.
     */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        SETTLED   | add       | done, done, waits vvn--, waits vvln-, waits vvl-n
        SETTLED   | learner   | voter, voter, done, done vvll-, done vvl-l
        SETTLED   | remove    | done -vl--, done v-l--, done vv---, done, done
        SETTLED   | move      | done, done, done, stranger, stranger
        SETTLED   | replace 1 | self, votes, waits vvn--, waits vvln-, waits vvl-n
        SETTLED   | replace 2 | votes, self, waits vvn--, waits vvln-, waits vvl-n
        SETTLED   | replace 3 | voteless, voteless, voteless, voteless, voteless
        SETTLED   | replace 4 | done, done, stranger, stranger, stranger
        SETTLED   | replace 5 | done, done, stranger, stranger, stranger
        SETTLED   | cancel    | done
        SETTLED   | upgrade   | done
        NEWCOMER  | add       | waits, waits, busy, waits, busy
        NEWCOMER  | learner   | busy, busy, done, busy, busy
        NEWCOMER  | remove    | busy, busy, busy, busy, waits
        NEWCOMER  | move      | busy, busy, busy, busy, busy
        NEWCOMER  | replace 1 | busy, busy, busy, busy, busy
        NEWCOMER  | replace 2 | busy, busy, busy, busy, busy
        NEWCOMER  | replace 3 | busy, busy, busy, busy, busy
        NEWCOMER  | replace 4 | busy, busy, busy, busy, busy
        NEWCOMER  | replace 5 | waits, waits, busy, waits, busy
        NEWCOMER  | cancel    | done vvl--
        NEWCOMER  | upgrade   | done
        PROMOTION | add       | waits, waits, waits, busy, busy
        PROMOTION | learner   | busy, busy, busy, busy, busy
        PROMOTION | remove    | busy, busy, busy, waits, waits
        PROMOTION | move      | busy, busy, busy, busy, busy
        PROMOTION | replace 1 | busy, busy, busy, busy, busy
        PROMOTION | replace 2 | busy, busy, busy, busy, busy
        PROMOTION | replace 3 | busy, busy, busy, busy, busy
        PROMOTION | replace 4 | waits, waits, waits, busy, busy
        PROMOTION | replace 5 | waits, waits, waits, busy, busy
        PROMOTION | cancel    | done vvl--
        PROMOTION | upgrade   | done
        JOINT     | add       | done, done vvl--, waits v-n--, waits v-ln-, waits v-l-n
        JOINT     | learner   | voter, done vll--, done, done v-ll-, done v-l-l
        JOINT     | remove    | last, done, done v----, done, done
        JOINT     | move      | done, stranger, done, stranger, stranger
        JOINT     | replace 1 | self, done -vl--, waits v-n--, waits v-ln-, waits v-l-n
        JOINT     | replace 2 | done, stranger, stranger, stranger, stranger
        JOINT     | replace 3 | voteless, voteless, voteless, voteless, voteless
        JOINT     | replace 4 | done, stranger, stranger, stranger, stranger
        JOINT     | replace 5 | done, stranger, stranger, stranger, stranger
        JOINT     | cancel    | late
        JOINT     | upgrade   | done
        """)
    void aChangeEndsAsTheTableSays(Phase phase, String words, String outcomes) {
        final boolean namesNode = !words.equals("cancel") && !words.equals("upgrade");
        assertEquals(outcomes, IntStream.rangeClosed(1, namesNode ? 5 : 1)
            .mapToObj(id -> outcome(phase, change((words + " " + id).split(" ")))).collect(Collectors.joining(", ")));
    }

    private String outcome(Phase phase, Change change) {
        if (!isInPhase) {
            enter(phase);
        }
        final Membership before = members();
        final CompletableFuture<ChangeOutcome> asked = group.agent(1).change(change);
        group.runsFor(100);
        isInPhase = phase != Phase.JOINT && asked.isDone() && members().equals(before);
        final String roles = IntStream.rangeClosed(1, 5)
            .mapToObj(id -> members().find(id).map(ChangeTableTest::role).orElse("-")).collect(Collectors.joining());
        return (asked.isDone() ? word(asked.join()) : "waits") + (roles.equals(phase.members) ? "" : " " + roles);
    }

    private static String word(ChangeOutcome outcome) {
        if (outcome instanceof ChangeOutcome.Refused refused) {
            assertEquals(refused.reason().contains(REFUSALS.get("busy")), refused.isTemporary(), refused.reason());
            return REFUSALS.keySet().stream().filter(key -> refused.reason().contains(REFUSALS.get(key))).findFirst()
                .orElse(refused.reason());
        }
        return outcome instanceof ChangeOutcome.Done ? "done" : outcome.toString();
    }

    private void enter(Phase phase) {
        group = new AgentGroup(5, 1024, 256, 64 << 10, id -> new Ledger(0));
        IntStream.rangeClosed(1, 5)
            .forEach(id -> group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest())));
        group.elect(1);
        group.runsUntil(() -> members().level() == Levels.newest(), "the group has its level");
        IntStream.of(5, 4, 3).forEach(id -> {
            complete(Change.remove(id));
            IntStream.rangeClosed(1, 5).filter(other -> other != id).forEach(other -> group.network.cut(id, other));
        });
        complete(Change.addLearner(3, ""));
        final Change under = switch (phase) {
            case SETTLED -> Change.cancel();
            case NEWCOMER -> Change.add(4, "");
            case PROMOTION -> Change.add(3, "");
            case JOINT -> Change.remove(2);
        };
        final CompletableFuture<ChangeOutcome> asked = group.agent(1).change(under);
        group.runsUntil(() -> asked.isDone()
            || members().members().stream().anyMatch(member -> member.willVote() || member.voted()), "it has begun");
    }

    private void complete(Change change) {
        final CompletableFuture<ChangeOutcome> asked = group.agent(1).change(change);
        group.runsUntil(asked::isDone, change + " ends");
        assertInstanceOf(ChangeOutcome.Done.class, asked.join());
    }

    private Membership members() {
        return group.agent(1).status().members().membership();
    }

    private static String role(Member member) {
        return member.votes() ? "v" : member.willVote() ? "n" : "l";
    }

    private static Change change(String... words) {
        final int id = Integer.parseInt(words[1]);
        return switch (words[0]) {
            case "add" -> Change.add(id, "");
            case "learner" -> Change.addLearner(id, "");
            case "replace" -> Change.replace(id, Integer.parseInt(words[2]), "");
            case "remove" -> Change.remove(id);
            case "move" -> Change.move(id, "elsewhere");
            case "cancel" -> Change.cancel();
            case "upgrade" -> Change.upgrade();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }
}
