package io.balsa.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs the benchmarks and prints one table. {@code benchmarks/bin/jmh} starts it. Arguments:
 * {@code [--quick] [--json FILE] [JMH's options] [REGEX ...]}; {@code --jmh ARGS...} hands over to JMH itself.
 */
public final class Main {
    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;

    private Main() {
    }

    public static void main(String[] args) throws IOException {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Returns the exit status. */
    static int run(List<String> args, PrintStream out, PrintStream err) throws IOException {
        if (!args.isEmpty() && args.getFirst().equals("--jmh")) {
            return handOver(args.subList(1, args.size()));
        }
        try {
            final Arguments arguments = Arguments.parse(args);
            if (arguments.asksForList()) {
                return handOver(arguments.words());
            }
            describeMachine(out);
            final Runner runner = arguments.asksForJmhOutput() ? new Runner(arguments.options())
                : new Runner(arguments.options(), progressOnly(err));
            new JmhReport(runner.run()).print(out);
            return 0;
        } catch (CommandLineOptionException e) {
            err.println("jmh: " + e.getMessage() + "; usage: " + Arguments.USAGE);
            return WRONG_USE;
        } catch (NoBenchmarksException e) {
            err.println("jmh: no benchmark matches " + String.join(" ", args) + "; -l lists them");
            return WRONG_USE;
        } catch (RunnerException e) {
            err.println("jmh: " + reason(e) + "; -v NORMAL shows JMH's own output");
            return FAILED;
        }
    }

    private static int handOver(List<String> words) throws IOException {
        org.openjdk.jmh.Main.main(words.toArray(String[]::new));
        return 0;
    }

    /** JMH attaches what a benchmark threw to the cause of its own exception, as a suppressed one. */
    private static String reason(RunnerException failure) {
        final Throwable cause = failure.getCause();
        return cause == null || cause.getSuppressed().length == 0 ? failure.getMessage()
            : "a benchmark failed: " + cause.getSuppressed()[0];
    }

    /** Of all that JMH says, passes on what runs now and how long the rest will take. */
    private static OutputFormat progressOnly(PrintStream err) {
        return OutputFormatFactory.createFormatInstance(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8) {
            @Override
            public void println(String line) {
                if (line.matches("# (Benchmark|Parameters|Run progress): .*")) {
                    err.println(line);
                }
            }
        }, VerboseMode.NORMAL);
    }

    private static void describeMachine(PrintStream out) throws IOException {
        final FileStore disk = Files.getFileStore(Scratch.base());
        out.printf(Locale.ROOT, "%s, %d cores, %s %s, JDK %s, scratch on %s (%s); load %.1f at start%n",
            Instant.now().truncatedTo(ChronoUnit.MINUTES), Runtime.getRuntime().availableProcessors(),
            System.getProperty("os.name"), System.getProperty("os.version"), System.getProperty("java.version"),
            disk.name(), disk.type(), ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        out.println("three nodes in one JVM, Aeron UDP on loopback, durability FORCED (on the disks of a majority)");
    }
}
