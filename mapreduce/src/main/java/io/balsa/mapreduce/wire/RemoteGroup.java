package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;

import io.balsa.admin.Group;
import io.balsa.admin.LeaderHandler.Verdict;
import io.balsa.mapreduce.wire.GroupMessages.Outcome;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;

/**
 * Asks the leading coordinator about its group. A call throws {@link IllegalArgumentException} when the leader refuses
 * and nothing was changed, and {@link CoordinatorUnavailable} when the time is over.
 */
record RemoteGroup(RemoteCoordination coordination, Duration timeout) implements Group {
    /** A group that has no leader for so long will hardly have one soon. */
    private static final Duration LEADERLESS = Duration.ofSeconds(15);
    /** A leader may have taken a request and died before it answered. */
    private static final String MAY_HAVE_BEGUN = " The change may have begun: repeat it, or see 'mr member list'";

    @Override
    public GroupMembers list() {
        return ask(List.of(GroupMessages.GROUP, "LIST"), "");
    }

    @Override
    public GroupMembers apply(Change change) {
        final List<String> words = GroupMessages.CHANGES.write(change);
        GroupMessages.CHANGES.read(words); // a wrong id or address needs no leader to be refused
        return ask(words, MAY_HAVE_BEGUN);
    }

    @Override
    public GroupMembers handOver(OptionalInt to) {
        final List<String> words =
            new ArrayList<>(List.of(GroupMessages.GROUP, GroupMessages.HANDOVER, Integer.toString(list().leader())));
        to.ifPresent(id -> words.add(Integer.toString(id)));
        return ask(words, MAY_HAVE_BEGUN);
    }

    private GroupMembers ask(List<String> words, String ifUnanswered) {
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        Verdict verdict;
        try {
            verdict = askOnce(words, timeout);
        } catch (CoordinatorUnavailable e) {
            throw new CoordinatorUnavailable(e.getMessage() + ifUnanswered);
        }
        try {
            while (verdict instanceof Verdict.Pending && deadlineNs - System.nanoTime() > 0) {
                verdict = askOnce(words, Duration.ofNanos(deadlineNs - System.nanoTime()));
            }
        } catch (CoordinatorUnavailable e) {
            // the change has begun, which matters more to the caller than the last attempt
        }
        return switch (verdict) {
            case Verdict.Done done -> done.members();
            case Verdict.Refused refused -> throw new IllegalArgumentException(refused.reason());
            case Verdict.Pending pending -> throw new CoordinatorUnavailable(
                "the change is not complete, and may go on; repeat it to keep waiting, or see 'mr status'");
            case Verdict.NotLeader elsewhere -> throw new IllegalStateException("the search ends at a leader");
        };
    }

    private Verdict askOnce(List<String> words, Duration left) {
        try {
            final Duration limit = Collections.min(List.of(left, LEADERLESS));
            return AnswerWait.join(
                coordination.askLeader(GroupMessages.encode(words), limit, Outcome::decode, RemoteGroup::redirect),
                LEADERLESS).verdict();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static Optional<String> redirect(Outcome outcome) {
        return outcome.verdict() instanceof Verdict.NotLeader ? Optional.of(outcome.leader()) : Optional.empty();
    }
}
