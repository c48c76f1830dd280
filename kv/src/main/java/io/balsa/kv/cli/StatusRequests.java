package io.balsa.kv.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.balsa.admin.StatusAnswer;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;

/** Asks nodes of a store for their status. */
final class StatusRequests {
    private StatusRequests() {
    }

    private static StatusAnswer ask(String address, Duration timeout, Credentials credentials,
                                    Queue<KvException> refusals) {
        try {
            return new StatusAnswer.Answered(KvClient.status(address, timeout, credentials));
        } catch (final KvException.Refused e) {
            refusals.add(e);
            return new StatusAnswer.Unreachable(e.getMessage());
        } catch (final KvException e) {
            return new StatusAnswer.Unreachable(e.getMessage());
        }
    }

    /** Asks all at once: one that hangs costs its own timeout and nobody else's. The order is that of the addresses. */
    static List<StatusAnswer> ask(List<String> addresses, Duration timeout, Credentials credentials)
        throws InterruptedException {
        final Queue<KvException> refusals = new ConcurrentLinkedQueue<>();
        try (ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor()) {
            final List<StatusAnswer> answers = new ArrayList<>();
            final List<Callable<StatusAnswer>> questions = new ArrayList<>();
            addresses.forEach(address -> questions.add(() -> ask(address, timeout, credentials, refusals)));
            for (final Future<StatusAnswer> answer : askers.invokeAll(questions)) {
                answers.add(answer.get());
            }
            if (!refusals.isEmpty() && answers.stream().noneMatch(StatusAnswer.Answered.class::isInstance)) {
                throw refusals.remove(); // a denied client must not report a cluster that is down
            }
            return answers;
        } catch (final ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
