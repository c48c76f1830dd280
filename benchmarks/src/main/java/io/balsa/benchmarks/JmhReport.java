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

import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;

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
        new Table<RunResult>()
            .text("benchmark", JmhReport::name)
            .text("call", JmhReport::call)
            .text("parameters", result -> parameters(result.getParams()))
            .text("p50 us (min-max)", result -> isSampled(result) ? micros(result, 50).format("%,.1f") : "")
            .text("p99 us (min-max)", result -> isSampled(result) ? micros(result, 99).format("%,.1f") : "")
            .text("per second (min-max)", result -> isSampled(result) ? "" : perSecond(result).format("%,.0f"))
            .text("beside the disk's floor", this::besideFloor)
            .number("bytes allocated each", "%,.0f", result -> over(result, JmhReport::allocated).median())
            .print(out, results);
        out.println();
        out.println("The disk's floor is the p50 of " + FLOOR + ". Allocation covers all threads of the JVM.");
        results.stream().map(result -> method(result.getParams())).distinct().forEach(out::println);
    }

    private static String method(BenchmarkParams params) {
        return "Each JVM warmed up for " + iterations(params.getWarmup()) + ", and was measured for "
            + iterations(params.getMeasurement()) + ".";
    }

    private static String iterations(IterationParams params) {
        return params.getCount() + " x " + params.getTime();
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
        return floor(result).map(floor -> micros(floor, 50).median()).map(floorMicros -> isSampled(result)
            ? String.format(Locale.ROOT, "%.2f x its time", micros(result, 50).median() / floorMicros)
            : String.format(Locale.ROOT, "%,.1f x its rate",
                perSecond(result).median() * floorMicros / MICROS_A_SECOND))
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

    private static Spread micros(RunResult result, double percent) {
        return over(result,
            iteration -> iteration.getPrimaryResult().getStatistics().getPercentile(percent) * unitMicros(result));
    }

    private static Spread perSecond(RunResult result) {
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

    private static Spread over(RunResult result, ToDoubleFunction<IterationResult> figure) {
        return Spread.of(result.getBenchmarkResults().stream()
            .flatMap(fork -> fork.getIterationResults().stream()).mapToDouble(figure).toArray());
    }
}
