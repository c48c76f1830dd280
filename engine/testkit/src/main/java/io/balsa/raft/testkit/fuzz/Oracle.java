package io.balsa.raft.testkit.fuzz;

import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Judges what a parser does with one input. */
record Oracle(Fuzzer.Fixture fixture, Predicate<Throwable> isRefusal, long fixedBytes, long bytesPerByte) {
    /**
     * A parser's own allocation is the same each time. The JVM adds tens of kilobytes to single calls: when it loads a
     * path's classes, and when it specializes a method handle, which can hit two calls in a row.
     */
    private static final int ATTEMPTS = 5;

    /** What a parser did. Two inputs with the same {@code place} count as the same case. */
    sealed interface Verdict {}

    record Accepted() implements Verdict {
    }

    record Refused(String place) implements Verdict {
    }

    record Finding(String place, Throwable cause) implements Verdict {
    }

    private record Trial(Verdict verdict, long allocated) {
    }

    Verdict judge(byte[] input) throws Exception {
        final long allowed = fixedBytes + bytesPerByte * input.length;
        Trial trial = attempt(input);
        for (int count = 1; !(trial.verdict instanceof Finding) && trial.allocated > allowed; count++) {
            if (count == ATTEMPTS) {
                return new Finding("allocation" + (trial.verdict instanceof Refused refused ? "-" + refused.place : ""),
                    new AssertionError(
                        input.length + " bytes allocate " + trial.allocated + ", allowed are " + allowed));
            }
            trial = attempt(input);
        }
        return trial.verdict;
    }

    private Trial attempt(byte[] input) throws Exception {
        final Callable<Boolean> parser = fixture.prepare(input.clone());
        final long before = Allocation.soFar();
        try {
            return new Trial(parser.call() ? new Accepted() : new Refused("silently"), Allocation.soFar() - before);
        } catch (InterruptedException cancelled) {
            throw cancelled;
        } catch (Throwable thrown) {
            final long allocated = Allocation.soFar() - before;
            return new Trial(isRefusal.test(thrown) ? new Refused(placeOf(thrown))
                : new Finding(thrown.getClass().getSimpleName() + "-" + placeOf(thrown), thrown), allocated);
        }
    }

    /** Names two frames outside the libraries, since the first is often a check that many callers share. */
    private static String placeOf(Throwable thrown) {
        return Arrays.stream(thrown.getStackTrace()).filter(frame -> !isOfLibrary(frame)).limit(2)
            .map(frame -> frame.getMethodName() + "." + frame.getLineNumber()).collect(Collectors.joining("-"));
    }

    private static boolean isOfLibrary(StackTraceElement frame) {
        return "java.base".equals(frame.getModuleName()) || frame.getClassName().startsWith("org.agrona.")
            || frame.getClassName().startsWith("org.junit.");
    }
}
