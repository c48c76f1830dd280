package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.hosts.Throttle;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Holds the command line of a drill. */
@Command(name = "drill", sortOptions = false,
    description = "Starts two groups of its own, puts them under load and faults, and judges what the clients saw.")
final class Options {
    private static final int MAX_MINUTES = 24 * 60;
    private static final int MAX_SHARDS = 50;

    @Option(names = "--minutes", paramLabel = "N", description = "how long the load runs (default: 1)")
    double minutes = 1;

    @Option(names = "--seed", paramLabel = "S", description = "chooses the faults and their order (default: 1)")
    long seed = 1;

    @Option(names = "--steady", description = "inject no faults; judge memory, descriptors, threads and disk instead")
    boolean steady;

    @Option(names = "--shards", paramLabel = "N",
        description = "shard the service over so many groups, in three host processes (default: 1, without hosts)")
    int shards = 1;

    @Option(names = "--throttle", paramLabel = "MS",
        description = "add a remote client that runs for so many ms in 100, and report its longest silences")
    Integer runMs;

    @Option(names = "--faults", split = ",", paramLabel = "NAME", converter = FaultName.class,
        description = "inject only these: ${COMPLETION-CANDIDATES}")
    Set<Fault> faults;

    @Option(names = "--plant", paramLabel = "BUG",
        description = "plant a bug that the drill must find: lost, doubled or stale")
    Bug bug = Bug.NONE;

    @Option(names = "--loopback", description = "stay on loopback, even with the rights for namespaces")
    boolean loopback;

    @Option(names = "--out", paramLabel = "DIR",
        description = "where to make the folder of this run (default: benchmarks/drill/target/runs)")
    Path out;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "print this text")
    boolean help;

    /** Reads a fault by the name that the drill prints. */
    static final class FaultName implements CommandLine.ITypeConverter<Fault> {
        @Override
        public Fault convert(String name) {
            final List<Fault> all = List.of(Fault.values());
            return all.stream().filter(one -> one.toString().equals(name)).findFirst()
                .orElseThrow(() -> new CommandLine.TypeConversionException(name + " is none of " + all));
        }
    }

    /** Parses the arguments, or throws an {@link IllegalArgumentException} of one line. */
    static Options parse(List<String> arguments) {
        final Options options = new Options();
        try {
            new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (!(options.minutes > 0 && options.minutes <= MAX_MINUTES)) {
            throw new IllegalArgumentException("--minutes must be above 0 and at most " + MAX_MINUTES);
        }
        if (options.shards < 1 || options.shards > MAX_SHARDS) {
            throw new IllegalArgumentException("--shards takes 1 to " + MAX_SHARDS + ", not " + options.shards);
        }
        if (options.runMs != null && (options.runMs < 1 || options.runMs >= Throttle.PERIOD_MS)) {
            throw new IllegalArgumentException(
                "--throttle takes 1 to " + (Throttle.PERIOD_MS - 1) + ", not " + options.runMs);
        }
        if (options.steady && options.faults != null) {
            throw new IllegalArgumentException("--steady injects no faults: leave out --faults");
        }
        return options;
    }

    /** Returns the faults that were asked for; the computer may allow fewer. */
    Set<Fault> wanted() {
        return steady ? EnumSet.noneOf(Fault.class)
            : faults == null ? EnumSet.allOf(Fault.class) : EnumSet.copyOf(faults);
    }

    long lengthNs() {
        return Math.round(minutes * TimeUnit.MINUTES.toNanos(1));
    }
}
