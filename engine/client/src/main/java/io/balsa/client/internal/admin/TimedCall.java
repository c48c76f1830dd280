package io.balsa.client.internal.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.Endpoint;
import io.balsa.client.AdminException;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.admin.JobAnswer.Verdict;
import io.balsa.client.internal.caller.Response;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.Result;

/** Makes the requests of one call of administration, within the time of that call. */
final class TimedCall {
    private final AdminLine line;
    private final long startNs;
    private final long timeoutNs;
    /** Why the latest job is undecided. */
    private Kind undecided = Kind.TIMEOUT;

    TimedCall(AdminLine line, Duration timeout) {
        this.line = line;
        startNs = line.nowNs();
        timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    }

    boolean hasTime() {
        return leftNs() > 0;
    }

    private long leftNs() {
        return timeoutNs - (line.nowNs() - startNs);
    }

    /** Asks this member, or else any, for no longer than {@code requestTimeout}. */
    Response ask(Optional<Endpoint> member, PortOperation operation, byte[] body, Duration requestTimeout) {
        final long waitNs = Math.min(leftNs(), TimeUnit.NANOSECONDS.convert(requestTimeout));
        return line.await(requester -> member.isPresent() ? requester.askOnly(member.get(), operation, body, waitNs)
            : requester.ask(operation, body, waitNs));
    }

    /** Returns the reply, or throws why there is none. */
    static byte[] reply(Response response) {
        if (!response.isDone()) {
            throw failure(response);
        }
        return response.result().body();
    }

    static AdminException failure(Response response) {
        return new AdminException(response.kind(), response.result().why(),
            response.result().status() != Result.Status.ELSEWHERE);
    }

    /**
     * Waits for a job. It is undecided once the time is over, or the member is silent for {@code requestTimeout}.
     *
     * @throws ClientException when the port refuses the request, or the job fails
     */
    JobAnswer job(Endpoint member, PortOperation operation, JobRequest request, Duration requestTimeout) {
        for (boolean heard = false;; heard = true) {
            final Response response = ask(Optional.of(member), operation, request.encode(), requestTimeout);
            if (response.result().status() == Result.Status.ELSEWHERE) {
                undecided = response.kind();
                return JobAnswer.because(Verdict.UNDECIDED, !heard || hasTime() ? response.result().why()
                    : member + " is still at work after " + timeoutNs / 1_000_000 + " ms; allow more time");
            }
            final JobAnswer answer = JobAnswer.decode(reply(response));
            if (answer.verdict() == Verdict.FAILED) {
                throw new ClientException(answer.why().equals(AdminHandler.BUSY) ? Kind.OVERLOADED : Kind.FAILED,
                    member + " says: " + answer.why());
            }
            if (answer.verdict() != Verdict.PENDING) {
                return answer;
            }
        }
    }

    /** As {@link #job}, and throws unless it is done. */
    JobAnswer complete(Endpoint member, PortOperation operation, JobRequest request, Duration requestTimeout) {
        final JobAnswer answer = job(member, operation, request, requestTimeout);
        if (answer.verdict() != Verdict.DONE) {
            final boolean isRefused = answer.verdict() == Verdict.REFUSED;
            throw new AdminException(isRefused ? Kind.FAILED : undecided, answer.why(), isRefused);
        }
        return answer;
    }
}
