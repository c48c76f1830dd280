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

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;

/** What one node says of itself, asked directly and not through another. */
sealed interface NodeStatus {
    /**
     * It answered.
     *
     * @param json one object, as the node wrote it
     */
    record Answered(String json) implements NodeStatus {
        JsonObject fields() {
            return JsonParser.parseString(json).getAsJsonObject();
        }
    }

    /**
     * It could not be asked.
     *
     * @param reason names the address
     */
    record Unreachable(String reason) implements NodeStatus {
    }

    private static NodeStatus ask(String address, Duration timeout, Credentials credentials,
                                  Queue<KvException> refusals) {
        try {
            return new Answered(KvClient.status(address, timeout, credentials));
        } catch (final KvException.Refused e) {
            refusals.add(e);
            return new Unreachable(e.getMessage());
        } catch (final KvException e) {
            return new Unreachable(e.getMessage());
        }
    }

    default boolean answered() {
        return this instanceof Answered;
    }

    /** Asks all at once: one that hangs costs its own timeout and nobody else's. The order is that of the addresses. */
    static List<NodeStatus> ask(List<String> addresses, Duration timeout, Credentials credentials)
        throws InterruptedException {
        final Queue<KvException> refusals = new ConcurrentLinkedQueue<>();
        try (ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor()) {
            final List<NodeStatus> answers = new ArrayList<>();
            final List<Callable<NodeStatus>> questions = new ArrayList<>();
            addresses.forEach(address -> questions.add(() -> ask(address, timeout, credentials, refusals)));
            for (final Future<NodeStatus> answer : askers.invokeAll(questions)) {
                answers.add(answer.get());
            }
            if (!refusals.isEmpty() && answers.stream().noneMatch(NodeStatus::answered)) {
                throw refusals.remove(); // a denied client must not report a cluster that is down
            }
            return answers;
        } catch (final ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
