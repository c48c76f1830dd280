package io.balsa.benchmarks.rig.jobs;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Lets a measuring process wait for its turn: it prints a line, and the {@link JobRunner} answers with a newline. */
public final class Turn {
    static final String REQUEST = "TURN";

    private static final int REST_MS = 250;

    private Turn() {
    }

    /** Ends this turn, and returns at the start of the next. Calls {@code rest} a few times a second meanwhile. */
    public static void awaitNext(Runnable rest) throws InterruptedException, ExecutionException {
        final FutureTask<Integer> answer = new FutureTask<>(System.in::read);
        final Thread reader = Thread.ofPlatform().daemon().name("turn").start(answer);
        rest.run();
        System.out.println(REQUEST);
        while (!reader.join(Duration.ofMillis(REST_MS))) {
            rest.run();
        }
        if (answer.get() < 0) {
            throw new IllegalStateException("the rig has ended");
        }
    }
}
