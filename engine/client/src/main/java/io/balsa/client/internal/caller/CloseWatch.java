package io.balsa.client.internal.caller;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;

/**
 * Leaves a question at each port in use, which the port answers when it closes; see {@code CloseNotices}. So a client
 * learns of that between two requests as well. Only answers renew the question, so an idle client stays silent.
 */
final class CloseWatch {
    /** A question may be lost, and a port that was killed has forgotten it. */
    private static final long RENEW_NS = 5_000_000_000L;
    /**
     * An open question keeps its connection, which an idle client should give back. So the client hears of a close for
     * at least {@code KEPT_NS - RENEW_NS} after the port last served it.
     */
    private static final long KEPT_NS = 30_000_000_000L;

    private final Timers timers;
    private final BiFunction<Endpoint, Consumer<Result>, Runnable> sender;
    private final Consumer<Endpoint> onClosing;
    private final Map<Endpoint, Question> questions = new LinkedHashMap<>();

    private record Question(long sentNs, Timers.Timer expiry, Runnable giveUp) {
    }

    /** Takes what sends the question, and returns the action that gives it up. */
    CloseWatch(Timers timers, BiFunction<Endpoint, Consumer<Result>, Runnable> sender, Consumer<Endpoint> onClosing) {
        this.timers = timers;
        this.sender = sender;
        this.onClosing = onClosing;
    }

    /** A port has answered a request. */
    void onAnswer(Endpoint port, PortAnswer answer, long nowNs) {
        final Question last = questions.get(port);
        if (answer.result().status() != Result.Status.DONE || (last != null && nowNs - last.sentNs < RENEW_NS)) {
            return;
        }
        forget(port);
        final Timers.Timer expiry = timers.newTimer(() -> forget(port));
        expiry.setAfter(KEPT_NS);
        questions.put(port, new Question(nowNs, expiry, sender.apply(port, result -> {
            if (result.isClosing()) {
                forget(port);
                onClosing.accept(port);
            }
        })));
    }

    void end() {
        List.copyOf(questions.keySet()).forEach(this::forget);
    }

    private void forget(Endpoint port) {
        final Question question = questions.remove(port);
        if (question != null) {
            question.expiry.cancel();
            question.giveUp.run();
        }
    }
}
