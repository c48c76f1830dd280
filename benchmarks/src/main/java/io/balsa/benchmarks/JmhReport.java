package io.balsa.benchmarks;

import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.util.ListStatistics;
import org.openjdk.jmh.util.Statistics;

/** Prints the results of a run: each figure is a median over iterations, with the least and the greatest of them. */
final class JmhReport {
    /** The benchmark that commits are compared with. */
    static final String FLOOR = "FileFloor.writeAndForceByThree";
    private static final int FLOOR_FILES = 3;

    private static final String PACKAGE = JmhReport.class.getPackageName() + '.';
    private static final String ALLOCATED = "gc.alloc.rate.norm";
    private static final double MICROS_A_SECOND = 1e6;

    private final Collection<RunResult> results;

    JmhReport(Collection<RunResult> results) {
        this.results = results;
    }

    void print(PrintStream out) {
        out.println();
        out.println("| benchmark | call | parameters | p50 us (min-max) | p99 us (min-max) | per second (min-max) "
            + "| beside the disk's floor | bytes allocated each |");
        out.println("|---|---|---|---|---|---|---|---|");
        for (RunResult result : results) {
            final boolean sampled = isSampled(result);
            out.println("| " + String.join(" | ", name(result), call(result), parameters(result.getParams()),
                sampled ? spread(micros(result, 50), "%,.1f") : "", sampled ? spread(micros(result, 99), "%,.1f") : "",
                sampled ? "" : spread(perSecond(result), "%,.0f"), besideFloor(result),
                String.format(Locale.ROOT, "%,.0f", over(result, JmhReport::allocated).getPercentile(50))) + " |");
        }
        out.println();
        out.println("The disk's floor is the p50 of " + FLOOR + ". Allocation covers all threads of the JVM.");
    }

    private static String name(RunResult result) {
        return result.getParams().getBenchmark().substring(PACKAGE.length());
    }

    private static String call(RunResult result) {
        final String[] classAndMethod = name(result).split("\\.", 2);
        final Method[] methods = Class.forName(JmhReport.class.getModule(), PACKAGE + classAndMethod[0]).getMethods();
        return Arrays.stream(methods).filter(method -> method.getName().equals(classAndMethod[1]))
            .map(method -> method.getAnnotation(Call.class)).filter(Objects::nonNull).map(Call::value).findAny()
            .orElse("");
    }

    private static String parameters(BenchmarkParams params) {
        return Stream.concat(params.getParamsKeys().stream().map(key -> key + ' ' + params.getParam(key)),
            params.getThreads() == 1 ? Stream.empty() : Stream.of("threads " + params.getThreads()))
            .collect(Collectors.joining(", "));
    }

    private String besideFloor(RunResult result) {
        // One call of a throughput benchmark only keeps its pipeline full, so its time is not that of a commit.
        if (!name(result).startsWith("Commit") || (name(result).contains("Throughput") && isSampled(result))) {
            return "";
        }
        return floor(result).map(floor -> micros(floor, 50).getPercentile(50)).map(floorMicros -> isSampled(result)
            ? String.format(Locale.ROOT, "%.2f x its time", micros(result, 50).getPercentile(50) / floorMicros)
            : String.format(Locale.ROOT, "%,.1f x its rate",
                perSecond(result).getPercentile(50) * floorMicros / MICROS_A_SECOND))
            .orElse("");
    }

    /** Finds the floor for commands of the same length. A typed command takes the first floor that was measured. */
    private Optional<RunResult> floor(RunResult result) {
        final String bytes = result.getParams().getParam("bytes");
        return results.stream().filter(floor -> name(floor).equals(FLOOR) && isSampled(floor))
            .filter(floor -> floor.getParams().getThreads() == FLOOR_FILES)
            .filter(floor -> bytes == null || bytes.equals(floor.getParams().getParam("bytes"))).findFirst();
    }

    private static boolean isSampled(RunResult result) {
        return result.getParams().getMode() == Mode.SampleTime;
    }

    private static Statistics micros(RunResult result, double percent) {
        return over(result,
            iteration -> iteration.getPrimaryResult().getStatistics().getPercentile(percent) * unitMicros(result));
    }

    private static Statistics perSecond(RunResult result) {
        final boolean rate = result.getParams().getMode() == Mode.Throughput;
        return over(result, iteration -> {
            final double score = iteration.getPrimaryResult().getScore();
            return (rate ? score : 1 / score) * MICROS_A_SECOND / unitMicros(result);
        });
    }

    private static double unitMicros(RunResult result) {
        return (double) result.getParams().getTimeUnit().toNanos(1) / TimeUnit.MICROSECONDS.toNanos(1);
    }

    /** JMH leaves the figure out where nothing was allocated. */
    private static double allocated(IterationResult iteration) {
        final Result<?> bytes = iteration.getSecondaryResults().get(ALLOCATED);
        return bytes == null ? 0 : bytes.getScore();
    }

    private static Statistics over(RunResult result, ToDoubleFunction<IterationResult> figure) {
        return new ListStatistics(result.getBenchmarkResults().stream()
            .flatMap(fork -> fork.getIterationResults().stream()).mapToDouble(figure).toArray());
    }

    private static String spread(Statistics values, String format) {
        return String.format(Locale.ROOT, "**" + format + "** (" + format + "-" + format + ")",
            values.getPercentile(50), values.getMin(), values.getMax());
    }
}
