package io.balsa.cli;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;

import io.balsa.node.shared.ExitStatus;

/**
 * Closes a member when its process ends, and lets a failure decide the exit status. The status of a signal stands for a
 * clean stop, so a failure during that stop takes its place.
 */
public final class MemberEnd {
    /** A stalled stderr must not keep the process alive. */
    private static final long REPORT_SECONDS = 2;

    private final Supplier<Optional<String>> failure;
    private final Consumer<String> report;
    private final FailureLines lines;
    private boolean isReported;
    private volatile boolean hasFailed;

    private MemberEnd(Supplier<Optional<String>> failure, Consumer<String> report, FailureLines lines) {
        this.lines = lines;
        this.failure = failure;
        this.report = report;
    }

    /**
     * Runs {@code close} at the end of the process, also on SIGTERM and Ctrl-C.
     *
     * @param failure why the member has stopped by itself or failed to close
     * @param report  tells the operator that reason; it is called at most once
     * @param sources the classes that log the same reason as an error
     */
    public static MemberEnd watch(Runnable close, Supplier<Optional<String>> failure, Consumer<String> report,
                                  List<Class<?>> sources) {
        final FailureLines lines =
            new FailureLines(sources.stream().map(Class::getName).map(Logger::getLogger).toList());
        lines.install();
        final MemberEnd end = new MemberEnd(failure, report, lines);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end.atExit(close), "close-member"));
        return end;
    }

    /** Reports the failure, if there is one, and returns the status with which the command ends. */
    public int status() {
        final Optional<String> why = failure.get();
        why.ifPresent(this::reportOnce);
        hasFailed = why.isPresent();
        return why.isPresent() ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private void atExit(Runnable close) {
        final boolean endsAsFailed = hasFailed;
        close.run();
        final Optional<String> why = failure.get();
        if (!endsAsFailed && why.isPresent()) {
            CompletableFuture.runAsync(() -> reportOnce(why.get()), Thread.ofPlatform().daemon()::start)
                .completeOnTimeout(null, REPORT_SECONDS, TimeUnit.SECONDS).join();
            Runtime.getRuntime().halt(ExitStatus.FAILED);
        }
    }

    private synchronized void reportOnce(String why) {
        if (!isReported) {
            isReported = true;
            lines.reports(why);
            report.accept(why);
        }
    }
}
