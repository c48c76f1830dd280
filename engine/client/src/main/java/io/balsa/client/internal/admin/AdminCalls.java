package io.balsa.client.internal.admin;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import io.balsa.aeron.Endpoint;
import io.balsa.client.AdminException;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.admin.JobAnswer.Verdict;
import io.balsa.client.internal.caller.Response;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.call.ChangeFence;

/** Carries out the calls of {@link io.balsa.client.Admin}, each as a sequence of requests. */
public final class AdminCalls {
    /** After such a silence the leader is looked for anew. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);
    /** After such a silence a member, or a whole group, is taken for gone. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

    private final AdminLine line;
    private final RandomGenerator random;

    /** A leader that a majority has confirmed, and its port. */
    private record Leader(Endpoint port, ChangeFence fence, RaftStatus status, Optional<Versions> versions) {
    }

    /** Draws the numbers of jobs from {@code random}. */
    public AdminCalls(AdminLine line, RandomGenerator random) {
        this.line = line;
        this.random = random;
    }

    /** Returns one member's status. */
    public RaftStatus status(Endpoint member, Duration timeout) {
        return StatusMessage.decode(TimedCall.reply(
            new TimedCall(line, timeout).ask(Optional.of(member), AdminOperations.STATUS, Fields.NONE, timeout)));
    }

    /** Returns one member's cluster id. */
    public long clusterId(Endpoint member, Duration timeout) {
        // Every version answers the close of an unknown backup at once, without a leader and without an effect.
        final byte[] request = JobRequest.of(random.nextLong(), 0).encode();
        final CompletableFuture<Long> heard = new CompletableFuture<>();
        final Response response = line.await(requester -> requester.identify(member, AdminOperations.BACKUP_CLOSE,
            request, Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)), heard::complete));
        if (!heard.isDone()) {
            throw TimedCall.failure(response);
        }
        return heard.resultNow();
    }

    /** Returns the leader's status. */
    public RaftStatus leaderStatus(Duration timeout) {
        return leader(new TimedCall(line, timeout), timeout).status();
    }

    /** Returns the versions as the leader knows them. */
    public Versions versions(Duration timeout) {
        return leader(new TimedCall(line, timeout), timeout).versions()
            .orElseThrow(() -> new MalformedException("versions"));
    }

    private static Leader leader(TimedCall call, Duration timeout) {
        final Response response = call.ask(Optional.empty(), AdminOperations.SURVEY, Fields.NONE, timeout);
        final Survey survey = Survey.decode(TimedCall.reply(response));
        return new Leader(response.member(), survey.fence(), survey.status(), survey.versions());
    }

    /**
     * Has a change made once at most. It gets a newer fence only with proof that no request for it has written an
     * entry: a refusal within the term, or members that are still those of its fence. With the old fence it can only
     * learn the outcome.
     */
    public ChangeOutcome change(WantedChange change, Duration timeout) {
        final byte[] wanted = change.encode();
        final TimedCall call = new TimedCall(line, timeout);
        Leader leader = leader(call, SILENCE_TIMEOUT);
        ChangeFence fence = leader.fence();
        boolean mayHaveBegun = false;
        try {
            while (true) {
                final JobAnswer answer = job(call, leader, AdminOperations.CHANGE, fence, 0, wanted);
                if (answer.verdict() == Verdict.DONE) {
                    return answer.change();
                }
                final ChangeOutcome.Refused refusal = new ChangeOutcome.Refused(answer.why());
                final boolean isRefused = answer.verdict() == Verdict.REFUSED;
                final boolean isFinal = isRefused && !refusal.equals(ChangeFence.PASSED);
                if (isFinal && !mayHaveBegun) {
                    return refusal;
                }
                mayHaveBegun |= !isRefused;
                leader = leader(call, SILENCE_TIMEOUT);
                mayHaveBegun |= leader.fence().term() != fence.term();
                final boolean wroteNothing = !mayHaveBegun || leader.status().members().index() == fence.membersIndex();
                if (isRefused && !wroteNothing) { // it may have been made, and cancelled or undone since
                    return new ChangeOutcome.Unknown(Outcome.Cause.LEADERSHIP_LOST);
                } else if (isFinal && !leader.fence().equals(fence)) { // no earlier request can begin any more
                    return refusal;
                } else if (wroteNothing) {
                    fence = leader.fence();
                }
            }
        } catch (AdminException e) {
            return new ChangeOutcome.Unknown(Outcome.Cause.TIMEOUT);
        }
    }

    private JobAnswer job(TimedCall call, Leader leader, PortOperation operation, ChangeFence fence, int number,
                          byte[] change) {
        return call.job(leader.port(), operation, new JobRequest(random.nextLong(), fence, number, change),
            LEADER_TIMEOUT);
    }

    /** Transfers leadership, and returns why that failed. */
    public Optional<String> handOver(OptionalInt to, Duration timeout) {
        if (to.orElse(0) < 0) {
            return Optional.of("node " + to.getAsInt() + " is no member");
        }
        final TimedCall call = new TimedCall(line, timeout);
        Leader leader = leader(call, SILENCE_TIMEOUT);
        final int first = leader.status().nodeId();
        boolean wasMade = false;
        while (to.isPresent() ? leader.status().nodeId() != to.getAsInt() : leader.status().nodeId() == first) {
            if (wasMade) {
                return Optional.of("node " + leader.status().nodeId() + " has won the election instead; ask again");
            }
            final JobAnswer answer =
                job(call, leader, AdminOperations.HAND_OVER, leader.fence(), to.orElse(-1), Fields.NONE);
            final Leader asked = leader;
            leader = leader(call, SILENCE_TIMEOUT);
            if (answer.verdict() == Verdict.REFUSED && leader.fence().term() == asked.fence().term()) {
                return Optional.of("node " + asked.status().nodeId() + " still leads: " + answer.why());
            }
            wasMade = answer.verdict() == Verdict.DONE;
        }
        return Optional.empty();
    }

    /** Has a member take a snapshot, and returns its index. */
    public long takeSnapshot(Endpoint member, Duration timeout) {
        return new TimedCall(line, timeout)
            .complete(member, AdminOperations.SNAPSHOT, JobRequest.of(random.nextLong(), 0), SILENCE_TIMEOUT).index();
    }

    /** Reads at this member or at any, has that member take a snapshot, and opens it. */
    public OpenSnapshot backup(Optional<Endpoint> at, Duration timeout) {
        final TimedCall call = new TimedCall(line, timeout);
        final Response read = call.ask(at, AdminOperations.BACKUP_READ, Fields.NONE, SILENCE_TIMEOUT);
        final long readIndex = JobAnswer.decode(TimedCall.reply(read)).index();
        final long job = random.nextLong();
        final BackupOffer offer = BackupOffer.decode(
            call.complete(read.member(), AdminOperations.BACKUP_OPEN, JobRequest.of(job, 0), SILENCE_TIMEOUT).data());
        final OpenSnapshot open = offer.with(new RemoteState(line, read.member(), job, offer.snapshot().length(),
            Collections.min(List.of(timeout, SILENCE_TIMEOUT))));
        if (open.snapshot().index() < readIndex) { // the member has restarted in between
            open.close();
            throw new ClientException(Kind.FAILED, "the snapshot of " + read.member() + " ends at entry "
                + open.snapshot().index() + ", before the acknowledged entry " + readIndex + "; ask again");
        }
        return open;
    }
}
