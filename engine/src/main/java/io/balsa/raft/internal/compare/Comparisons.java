package io.balsa.raft.internal.compare;

import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.shared.DeclaredHash;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestQuestionDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Compares a member's state with its own past, and runs its part in the rounds: it answers the leader's questions, or
 * asks them while the member leads. A full heap or a class that cannot be loaded only ends this member's digests. Any
 * other error stops the member as usual, since it may come from the transport.
 */
public final class Comparisons {
    private final RaftCore core;
    private final Applier<?> applier;
    private final Links links;
    private final Credentials credentials;
    private final Outbox outbox;
    private final StateChecks checks;
    private final BooleanSupplier hasCaughtUp;
    private final OwnDigest own;
    private final Findings findings = new Findings();
    private final RoundPace pace;
    private final FirstRound first;
    private final Majorities majorities;
    private final DigestRounds rounds;
    private final PastRecorder recorder;
    /** Null if the member has no record of its past. */
    private final @Nullable ReplayCheck replay;

    /** The leader's newest question, or null. */
    private @Nullable Question question;
    private boolean owesAnswer;

    /**
     * Creates the parts, announces them in this member's handshakes, and holds the replay for its check. It may take
     * the state of a typed machine, so it must precede the first cycle.
     */
    public Comparisons(RaftConfig config, StateMachine<?> machine, RaftCore core, Configurations configurations,
                       Applier<?> applier, Snapshots snapshots, PastStore pastStore, Links links,
                       Credentials credentials, Outbox outbox, StateChecks checks, BooleanSupplier hasCaughtUp,
                       long nowNs) {
        this.core = core;
        this.applier = applier;
        this.links = links;
        this.credentials = credentials;
        this.outbox = outbox;
        this.checks = checks;
        this.hasCaughtUp = hasCaughtUp;
        final int hashVersion = HashVersions.of(machine);
        // A program without periodic snapshots may not expect the calls.
        final Optional<StateContents> contents =
            config.snapshotEveryBytes() > 0 ? StateContents.of(machine) : Optional.empty();
        own = new OwnDigest(applier, snapshots, checks, hashVersion, contents.isPresent(),
            contents.map(found -> Origins.of(machine, found)).orElse(Origins.UNKNOWN));
        pace = new RoundPace(nowNs);
        first = new FirstRound(nowNs);
        final Participants members = new Participants(config.nodeId(), links, credentials, configurations,
            2 * config.electionTimeout().toNanos());
        final Past past = pastStore.found().orElse(null);
        majorities = new Majorities(core, past == null ? Binding.NONE : Binding.of(past.fingerprint()));
        rounds = new DigestRounds(core, applier, outbox, members, own, findings, pace, majorities,
            new Refusal(checks, findings));
        recorder = new PastRecorder(pastStore, applier, snapshots, checks, own, hashVersion, nowNs);
        if (past == null) {
            replay = null;
        } else {
            replay = new ReplayCheck(past, applier, snapshots, own, DeclaredHash.isIn(machine), nowNs);
            applier.holdReplay(past.index(), past.term(), replay, core::termAt);
        }
        outbox.addHandshakeFlags(Credentials.COMPARES_STATES | Credentials.OBEYS_RULINGS);
    }

    /** Makes this member take turns with the others of its host. Call it before the first cycle. */
    public void shareBudgets(RoundBudget ofRounds, RoundBudget ofRecords) {
        rounds.shareBudget(ofRounds);
        recorder.shareBudget(ofRecords);
    }

    /** Takes the steps that are due, and throws if this member is outvoted. Call it once in a heartbeat interval. */
    public void poll(long nowNs) {
        own.onTick();
        if (replay != null) {
            replay.poll(nowNs);
        }
        if (own.takesPart() && own.values() > pace.values()) { // a walk over a grown state may outlast its round
            pace.onSize(own.values());
        }
        try {
            if (core.role() == Role.LEADER) {
                lead(nowNs);
            } else {
                follow(nowNs);
            }
            recorder.poll(majorities.binding(), nowNs);
        } catch (OutOfMemoryError | LinkageError e) {
            own.onFailed(e);
        }
    }

    private boolean hasDigests() {
        return own.hasContents() || checks.hasHash();
    }

    private void lead(long nowNs) {
        if (hasDigests()) {
            if (first.claimRequest(wantsRound(), core.currentTerm(), nowNs)) {
                rounds.requestOwn();
            }
            rounds.poll(nowNs);
            obey(rounds.ownOutvote());
        }
    }

    private void obey(Ruling.@Nullable Outvote outvote) {
        if (outvote != null) {
            final Verdict verdict = findings.verdict();
            final Verdict.Finding finding = verdict.finding();
            throw checks.outvote(verdict.equalIndex(), outvote.index(), outvote.own(), outvote.agreed(),
                "found by a round" + (finding == null ? "" : finding.place()));
        }
    }

    private void follow(long nowNs) {
        final int leader = links.rowOf(core.leaderId());
        if (leader < 0 || !credentials.comparesStates(leader)) {
            return;
        }
        final Question asked = question != null && question.term() == core.currentTerm() ? question : null;
        if (asked != null && owesAnswer) {
            final Answer answer = own.answerFor(asked.index());
            if (answer != null) {
                owesAnswer = false;
                outbox.digestAnswer(leader, asked.term(), asked.serial(), answer::writeTo);
            }
        }
        if (first.claimRequest(wantsRound() && (asked == null || asked.index() == 0), core.currentTerm(), nowNs)) {
            outbox.digestAnswer(leader, core.currentTerm(), 0, Answer.WANTS_ROUND::writeTo);
        }
    }

    private boolean wantsRound() {
        final boolean isCompared = own.firstIndex() > 0 && findings.verdict().index() >= own.firstIndex();
        return !isCompared && own.takesPart() && hasDigests() && applier.changedIndex() > 0
            && hasCaughtUp.getAsBoolean();
    }

    /** Takes a question from the peer in {@code row}. Returns false if the frame, which ends there, is malformed. */
    public boolean onQuestion(int row, DigestQuestionDecoder message, int end, long nowNs) {
        try {
            final Question asked = Question.read(message, end);
            if (asked != null && asked.term() == core.currentTerm() && links.id(row) == core.leaderId()
                && (question == null || question.term() != asked.term() || question.serial() <= asked.serial())) {
                take(asked, nowNs);
            }
            return asked != null;
        } catch (OutOfMemoryError | LinkageError e) {
            own.onFailed(e);
            return true;
        }
    }

    private void take(Question asked, long nowNs) {
        if (asked.index() > 0 || asked.verdict().index() > findings.verdict().index()) {
            pace.onRound(nowNs);
        }
        pace.onSize(asked.values());
        findings.adopt(asked.verdict(), nowNs);
        majorities.adopt(asked.ruling().binding());
        obey(asked.ruling().outvote());
        if (question == null || question.term() != asked.term() || question.serial() != asked.serial()) {
            own.ask(asked.index(), asked.ruling().isRepeat());
        }
        question = asked;
        owesAnswer = true;
    }

    /** Takes an answer, as {@link #onQuestion} does a question. */
    public boolean onAnswer(int row, DigestAnswerDecoder message, int end, long nowNs) {
        try {
            final Answer answer = Answer.read(message, end);
            if (answer != null && core.role() == Role.LEADER) {
                rounds.onAnswer(row, message.term(), message.serial(), answer, nowNs);
            }
            return answer != null;
        } catch (OutOfMemoryError | LinkageError e) {
            own.onFailed(e);
            return true;
        }
    }

    /** Says where the members' states differ, or returns empty if no difference is known. */
    public Optional<String> describeDifference() {
        return findings.describe();
    }

    /** Returns this member's newest line as a leader, or null. Any thread may call it. */
    public @Nullable Notice noticeToLog() {
        return findings.notice();
    }

    /** Returns this leader's newest line about members that it cannot compare, or null. Any thread may call it. */
    public @Nullable Notice uncomparedToLog() {
        return findings.uncompared();
    }

    /** Returns whether a slow call or a failure has ended this member's digests. Any thread may call it. */
    public boolean hasLeft() {
        return own.hasLeft();
    }

    /** Returns the warning for {@link #hasLeft}. Any thread may call it. */
    public String describeLeaving() {
        return own.describeLeaving();
    }

    /** Ends this member's digests without a warning. Any thread may call it. */
    public void stop() {
        own.stop();
    }

    /**
     * Settles the record of this member's past, on the thread that ends the member and before the storage closes.
     *
     * @param isClean false if the member has failed
     */
    public void close(boolean isClean) {
        recorder.close(isClean, majorities.binding(), core.isMajority(1L << Rows.MAX));
    }
}
