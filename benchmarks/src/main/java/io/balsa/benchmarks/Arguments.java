package io.balsa.benchmarks;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Turns the command line into options of JMH. Each option that the user gives replaces its default.
 *
 * @param quick whether the defaults are those of a short run
 * @param words the command line as JMH's own parser takes it
 * @param given what that parser made of it
 */
record Arguments(boolean quick, List<String> words, CommandLineOptions given) {
    static final String USAGE = "jmh [--quick] [--json FILE] [JMH's options, which -h lists] [REGEX ...]";

    private static final String QUICK_BENCHMARKS =
        "\\.(CommitLatency\\.(offer|submit)|CommitThroughput\\.(commits|submit)|" + JmhReport.FLOOR + ")$";
    /** Three nodes and their callers leave the JIT compiler little of two cores, so that it needs this long. */
    private static final int WARM_UP_ITERATIONS = 25;

    static Arguments parse(List<String> args) throws CommandLineOptionException {
        boolean quick = false;
        final List<String> words = new ArrayList<>();
        for (Iterator<String> rest = args.iterator(); rest.hasNext();) {
            final String word = rest.next();
            switch (word) {
                case "--quick" -> quick = true;
                case "--json" -> {
                    if (!rest.hasNext()) {
                        throw new CommandLineOptionException("--json needs a file name");
                    }
                    words.addAll(List.of("-rf", "json", "-rff", rest.next()));
                }
                default -> words.add(word);
            }
        }
        return new Arguments(quick, words, new CommandLineOptions(words.toArray(String[]::new)));
    }

    /** Whether the user asks for help or for a list, in place of a run. */
    boolean asksForList() {
        return given.shouldHelp() || given.shouldList() || given.shouldListWithParams() || given.shouldListProfilers()
            || given.shouldListResultFormats();
    }

    /** Whether the user asks for something that only JMH's own output shows. */
    boolean asksForJmhOutput() {
        return given.verbosity().hasValue() || given.getOutput().hasValue() || !given.getProfilers().isEmpty();
    }

    Options options() {
        final ChainedOptionsBuilder options = new OptionsBuilder().parent(given)
            .forks(given.getForkCount().orElse(quick ? 1 : 3))
            .warmupIterations(given.getWarmupIterations().orElse(WARM_UP_ITERATIONS))
            .warmupTime(given.getWarmupTime().orElse(TimeValue.seconds(2)))
            .measurementIterations(given.getMeasurementIterations().orElse(quick ? 5 : 3))
            .measurementTime(given.getMeasurementTime().orElse(TimeValue.seconds(quick ? 1 : 3)))
            .shouldFailOnError(given.shouldFailOnError().orElse(true))
            .jvmArgsAppend(jvmFlags());
        if (given.getProfilers().stream()
            .noneMatch(profiler -> List.of("gc", GCProfiler.class.getName()).contains(profiler.getKlass()))) {
            options.addProfiler(GCProfiler.class);
        }
        if (quick) {
            narrow(options, "bytes", "64");
            narrow(options, "outstanding", "1024");
            if (given.getIncludes().isEmpty()) {
                options.include(QUICK_BENCHMARKS);
            }
        }
        return options.build();
    }

    private void narrow(ChainedOptionsBuilder options, String parameter, String value) {
        if (!given.getParameter(parameter).hasValue()) {
            options.param(parameter, value);
        }
    }

    /** The user's flags come last, and so prevail. */
    private String[] jvmFlags() {
        final List<String> flags = new ArrayList<>(JvmArguments.ofBalsa());
        flags.add("-Xmx1g");
        flags.add("-D" + Scratch.BASE + '=' + Scratch.base());
        flags.addAll(given.getJvmArgsAppend().orElse(List.of()));
        return flags.toArray(String[]::new);
    }
}
