package io.balsa.client.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;

import io.balsa.client.internal.admin.JobAnswer.Verdict;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.ServedGroup;
import io.balsa.client.shared.Downloads;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Leadership;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.RaftException;

/** Answers the {@link AdminOperations} at one member. It has no thread and no clock. */
public final class AdminHandler {
    private static final JobAnswer NOT_LEADING = JobAnswer.because(Verdict.UNDECIDED, "it has lost the lead");
    /** Part of the messages: a client takes this line for overload. */
    static final String BUSY =
        Downloads.MAX_OPEN + " clients fetch a backup of it already; ask again when one is done";
    private static final Downloads.Protocol DOWNLOADS = new Downloads.Protocol(256 << 10, BUSY,
        "it holds that snapshot open no more, after a restart or a minute of silence; begin again",
        cause -> "its snapshot cannot be read: " + cause + "; check the disk");

    private final AdministeredMember member;
    private final Jobs jobs = new Jobs();
    /** Apart, so that a key which may only take backups reaches no change. */
    private final Jobs backups = new Jobs();
    private final Downloads<Long> downloads;

    private AdminHandler(AdministeredMember member) {
        this.member = member;
        downloads = new Downloads<>(member, DOWNLOADS);
    }

    /** Adds administration to what a port offers for this member's group. */
    public static AdminHandler serve(ServedGroup group, AdministeredMember member) {
        final AdminHandler handler = new AdminHandler(member);
        group.on(AdminOperations.STATUS, request -> handler.status())
            .on(AdminOperations.SURVEY, request -> handler.surveyAfterRead())
            .on(AdminOperations.CHANGE, job(handler.jobs, handler::change))
            .on(AdminOperations.HAND_OVER, job(handler.jobs, handler::handOver))
            .on(AdminOperations.SNAPSHOT, job(handler.jobs, request -> handler.snapshot()))
            .on(AdminOperations.BACKUP_READ, request -> handler.readForBackup())
            .on(AdminOperations.BACKUP_OPEN, job(handler.backups, handler::openBackup))
            .on(AdminOperations.BACKUP_CHUNK, handler::chunk)
            .on(AdminOperations.BACKUP_CLOSE, handler::closeBackup);
        return handler;
    }

    /** Closes the snapshots that clients are fetching. */
    public void closeBackups() {
        member.dropDelayed();
        downloads.closeAll();
    }

    private static ServedGroup.Handler job(Jobs jobs, Function<JobRequest, CompletableFuture<JobAnswer>> begin) {
        return request -> {
            final JobRequest job = JobRequest.decode(request.body());
            return jobs.await(job.job(), () -> begin.apply(job)).thenApply(AdminHandler::result);
        };
    }

    private static Result result(JobAnswer answer) {
        return Result.done(0, answer.encode());
    }

    private CompletableFuture<Result> status() {
        return member.aside(() -> Result.done(0, StatusMessage.encode(member.status())));
    }

    /** A deposed leader, or a member that lags, would answer from an older state. */
    private CompletableFuture<Result> afterRead(Reading reading, LongFunction<CompletableFuture<Result>> then) {
        return member.readable(reading).thenCompose(outcome -> switch (outcome) {
            case ReadOutcome.Readable readable -> then.apply(readable.readIndex());
            case ReadOutcome.NotReadable(Outcome.Reason reason, int hint) when reason == Outcome.Reason.NOT_LEADER
                && hint < 0 -> member.aside(this::lackOfLeader);
            case ReadOutcome.NotReadable refusal -> completedFuture(Result.elsewhere(switch (refusal.reason()) {
                case NOT_LEADER -> "it takes node " + refusal.leaderHint() + " for the leader";
                case STOPPED -> "it has stopped";
                case OVERLOADED, TOO_LARGE, DISK_FULL -> Result.IS_OVERLOADED;
            }));
            case ReadOutcome.TimedOut late -> completedFuture(Result.elsewhere("no majority confirms its leader"));
        });
    }

    /** A member names no leader while the states differ, although it has one. */
    private Result lackOfLeader() {
        final RaftStatus status = member.status();
        return Result.elsewhere(status.stateCheck().mismatch().orElse("it knows no leader"
            + status.quorumTrouble().map(why -> ": " + why).orElse("")));
    }

    /**
     * A group whose states differ refuses the read, but must let an operator remove the member at fault. The fence of
     * an outdated survey only gets its change refused.
     */
    private CompletableFuture<Result> surveyAfterRead() {
        return member.aside(() -> member.status().stateCheck().mismatch().isPresent()).thenCompose(differ -> differ
            ? member.aside(this::survey) : afterRead(Reading.LEADER, index -> member.aside(this::survey)));
    }

    private Result survey() {
        return member.changeFence().map(fence -> new Survey(fence, member.status(), Optional.of(member.versions())))
            .filter(survey -> survey.status().term() == survey.fence().term()
                && survey.status().leaderId() == survey.status().nodeId())
            .map(survey -> Result.done(0, survey.encode())).orElseGet(() -> Result.elsewhere(NOT_LEADING.why()));
    }

    private CompletableFuture<JobAnswer> change(JobRequest request) {
        return member.change(WantedChange.decode(request.change()), request.fence()).thenApply(end -> switch (end) {
            case ChangeOutcome.Done done -> JobAnswer.changed(done);
            case ChangeOutcome.Refused refused -> JobAnswer.because(Verdict.REFUSED, refused.reason());
            case ChangeOutcome.NotLeader elsewhere -> NOT_LEADING; // it may have begun the change before a restart
            case ChangeOutcome.Unknown unknown -> NOT_LEADING;
        });
    }

    /** The request names a term, or a late copy would depose a later leader. */
    private CompletableFuture<JobAnswer> handOver(JobRequest request) {
        MessageReader.require(request.number() == (int) request.number(), "member");
        final Leadership now = member.leadership();
        if (!now.leads() || now.term() != request.fence().term()) {
            return completedFuture(NOT_LEADING);
        }
        return member.handOver((int) request.number(), now.term()).thenApply(failure -> failure
            .map(why -> JobAnswer.because(Verdict.REFUSED, why)).orElseGet(() -> JobAnswer.done(0, Fields.NONE)));
    }

    private CompletableFuture<JobAnswer> snapshot() {
        return member.takeSnapshot().thenApply(index -> JobAnswer.done(index, Fields.NONE));
    }

    private CompletableFuture<Result> readForBackup() {
        return afterRead(Reading.ANYWHERE, index -> completedFuture(result(JobAnswer.done(index, Fields.NONE))));
    }

    private CompletableFuture<JobAnswer> openBackup(JobRequest request) {
        return downloads.begin(request.job(), this::takeAndOpen, OpenSnapshot::state)
            .thenApply(open -> JobAnswer.done(open.snapshot().index(), BackupOffer.of(open).encode()));
    }

    private CompletableFuture<OpenSnapshot> takeAndOpen() {
        return member.takeSnapshot().thenCompose(index -> member.aside(
            () -> member.openSnapshot().orElseThrow(() -> new RaftException("its snapshot is gone; ask again"))));
    }

    private CompletableFuture<Result> chunk(PortRequest request) {
        final JobRequest job = JobRequest.decode(request.body());
        return downloads.chunk(job.job(), job.number())
            .handle((bytes, thrown) -> result(thrown == null ? JobAnswer.done(0, bytes) : JobAnswer.failed(thrown)));
    }

    private CompletableFuture<Result> closeBackup(PortRequest request) {
        downloads.close(JobRequest.decode(request.body()).job());
        return completedFuture(result(JobAnswer.done(0, Fields.NONE)));
    }
}
