package io.balsa.raft.internal.compare;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.compare.Participants.Participant;
import io.balsa.raft.internal.compare.Verdict.Finding;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.wire.DigestOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends the rounds of a leader. There is one question at a time, which names the entry of a round or brings
 * the verdict. It is repeated until each member has answered it.
 */
final class DigestRounds {
    private static final long REPEAT_NS = 1_000_000_000;
    /** A round waits this long, and one pause more, for a member that is behind. */
    private static final long PATIENCE_NS = 10_000_000_000L;
    /** Once two members differ, the others have a second and this part of a pause, which exceeds a cold walk. */
    private static final int GRACES_IN_A_PAUSE = 50;

    private final RaftCore core;
    private final Applier<?> applier;
    private final Outbox outbox;
    private final Participants members;
    private final OwnDigest own;
    private final Findings findings;
    private final RoundPace pace;
    private final Majorities majorities;
    private final Refusal refusal;

    /** Null unless the member is hosted. */
    private RoundBudget.@Nullable Share budget;
    private long term;
    private long serial;
    /** The entry of the open round, or 0. */
    private long index;
    private long deadlineNs;
    /** Whether the open round, or else the last, followed one that left doubts. */
    private boolean isRepeat;
    /** The entry of the last round of a sole voter that was alone in it, which leaves no verdict. */
    private long aloneIndex;
    private final SortedMap<Integer, Answer> digests = new TreeMap<>();

    DigestRounds(RaftCore core, Applier<?> applier, Outbox outbox, Participants members, OwnDigest own,
                 Findings findings, RoundPace pace, Majorities majorities, Refusal refusal) {
        this.core = core;
        this.applier = applier;
        this.outbox = outbox;
        this.members = members;
        this.own = own;
        this.findings = findings;
        this.pace = pace;
        this.majorities = majorities;
        this.refusal = refusal;
    }

    void shareBudget(RoundBudget host) {
        budget = host.new Share();
    }

    /** Takes the steps that are due. A leader calls it once in a heartbeat interval. */
    void poll(long nowNs) {
        if (term != core.currentTerm()) {
            term = core.currentTerm();
            // The former leader may have ruled the finding out without telling this member.
            members.self().isUncompared = findings.verdict().finding() != null;
            majorities.reset();
            refusal.onElected(own.takesContents());
            ask(0, nowNs);
        }
        members.self().isOut |= !own.takesPart();
        if (index > 0) {
            take(members.self(), own.answerFor(index), nowNs);
            if (nowNs >= deadlineNs || haveAllAnswered(nowNs)) {
                end(nowNs);
            }
        } else if (isDue(nowNs) && (budget == null || isUrgent() || budget.tryBegin(pace.values()))) {
            begin(nowNs);
        }
        dropFindingWithoutMembers(nowNs);
        if (refusal.isOn()) {
            refusal.review(core.isMajority(membersThatMayAnswer()));
        }
        sendDue(nowNs);
    }

    /** Returns why this leader must stop, or null. */
    Ruling.@Nullable Outvote ownOutvote() {
        return members.self().outvote;
    }

    /** Lets the next round begin without the usual pause, since this leader has not been compared since its start. */
    void requestOwn() {
        members.self().wantsRound = true;
    }

    void onAnswer(int row, long itsTerm, long itsSerial, Answer answer, long nowNs) {
        final Participant member = members.at(row);
        if (member == null || itsTerm != term) {
            return;
        }
        if (answer.outcome() == DigestOutcome.WANTS_ROUND) {
            member.wantsRound = !digests.containsKey(member.id);
        } else if (itsSerial == serial) {
            take(member, answer, nowNs);
        }
    }

    private void take(Participant member, @Nullable Answer answer, long nowNs) {
        if (answer == null || member.answer != null) {
            return;
        }
        member.answer = answer;
        member.isOut |= answer.outcome() == DigestOutcome.HAS_LEFT;
        if (index > 0 && answer.hasDigest()) {
            digests.put(member.id, answer);
            if (Findings.differ(digests)) {
                deadlineNs = Math.min(deadlineNs, nowNs + REPEAT_NS + pace.pauseNs() / GRACES_IN_A_PAUSE);
            }
        }
    }

    private boolean isDue(long nowNs) {
        int able = 0;
        boolean isAskedFor = false;
        boolean isNeeded = applier.changedIndex() > Math.max(findings.verdict().index(), aloneIndex)
            || hasFindingLostMembers() || majorities.hasDoubts();
        for (int place = 0; place < members.count(); place++) {
            final Participant member = members.at(place);
            if (member != null && !member.isOut && members.isPresent(member, nowNs)) {
                able++;
                isAskedFor |= member.wantsRound;
                isNeeded |= member.isUncompared;
            }
        }
        // A sole voter needs the digests of its contents for its past.
        final boolean isOfUse = able > 1 || (core.voterRows() == 0 && own.takesPart() && own.takesContents());
        return isOfUse && (isNeeded || isAskedFor) && pace.allowsRound(isAskedFor || isUrgent(), nowNs);
    }

    /** Doubts that a repeat has left wait for the usual pause, so that a snapshot with the time cannot end it. */
    private boolean isUrgent() {
        return refusal.isOn() || (majorities.hasDoubts() && !isRepeat);
    }

    /** Returns the mask of the members that have not left the rounds, whether or not they are present. */
    private long membersThatMayAnswer() {
        long rows = members.self().isOut ? 0 : 1L << Rows.MAX;
        for (int row = 0; row < members.count() - 1; row++) {
            rows |= members.mayAnswer(row) ? 1L << row : 0;
        }
        return rows;
    }

    /** No member has applied an entry beyond the leader's last, so each can still stop there. */
    private void begin(long nowNs) {
        pace.onRound(nowNs);
        deadlineNs = nowNs + PATIENCE_NS + pace.pauseNs();
        isRepeat = majorities.hasDoubts();
        ask(core.lastIndex(), nowNs);
    }

    private boolean haveAllAnswered(long nowNs) {
        for (int place = 0; place < members.count(); place++) {
            final Participant member = members.at(place);
            if (member != null && member.answer == null && !member.isOut && members.isPresent(member, nowNs)) {
                return false;
            }
        }
        return true;
    }

    private void end(long nowNs) {
        boolean isComplete = true;
        final Map<Participant, Answer> round = new LinkedHashMap<>();
        for (int place = 0; place < members.count(); place++) {
            final Participant member = members.at(place);
            if (member != null) {
                final Answer answer = member.answer;
                final boolean hasDigest = answer != null && answer.hasDigest();
                if (answer != null && hasDigest) {
                    round.put(member, answer);
                } else {
                    digests.remove(member.id); // it is of a former incarnation
                }
                member.wantsRound = false; // a member that has missed the round asks again, but only a few times
                member.isUncompared = !hasDigest;
                isComplete &= hasDigest || member.isOut;
            }
        }
        pace.onSize(digests.values().stream().mapToLong(Answer::values).max().orElse(0));
        pace.onRound(nowNs);
        if (budget != null) {
            budget.onEnded(pace.values());
        }
        findings.onRound(index, digests, isComplete, members::mayDiffer, nowNs);
        findings.nameUncompared(round, digests);
        aloneIndex = round.keySet().equals(Set.of(members.self())) && core.voterRows() == 0 ? index : aloneIndex;
        refusal.onRound(index, majorities.judge(index, round), majorities.areMajority(round.keySet()));
        ask(0, nowNs);
    }

    private boolean hasFindingLostMembers() {
        final Finding finding = findings.verdict().finding();
        return finding != null && membersLeftOf(finding) < finding.sides().size();
    }

    private void dropFindingWithoutMembers(long nowNs) {
        final Finding finding = findings.verdict().finding();
        if (index == 0 && finding != null && membersLeftOf(finding) < 2) {
            findings.dropFinding();
            ask(0, nowNs);
        }
    }

    private int membersLeftOf(Finding finding) {
        int left = 0;
        for (final int node : finding.sides().keySet()) {
            left += members.mayDiffer(node) ? 1 : 0;
        }
        return left;
    }

    /** Replaces the question by one for this entry, or with 0 by one that only brings the verdict. */
    private void ask(long entry, long nowNs) {
        index = entry;
        serial++;
        digests.clear();
        own.ask(entry, entry > 0 && isRepeat);
        for (int place = 0; place < members.count(); place++) {
            final Participant member = members.at(place);
            if (member != null) {
                member.answer = null;
                member.askNs = nowNs;
            }
        }
    }

    private void sendDue(long nowNs) {
        if (index == 0 && findings.verdict().index() == 0) {
            return;
        }
        for (int place = 0; place < members.count() - 1; place++) {
            final Participant peer = members.at(place);
            if (peer != null && peer.answer == null && nowNs >= peer.askNs && members.isPresent(peer, nowNs)) {
                peer.askNs = nowNs + REPEAT_NS;
                final Ruling ruling = new Ruling(majorities.binding(), index > 0 && isRepeat, peer.outvote);
                outbox.digestQuestion(peer.row,
                    new Question(term, serial, index, pace.values(), findings.verdict(), ruling)::writeTo);
            }
        }
    }
}
