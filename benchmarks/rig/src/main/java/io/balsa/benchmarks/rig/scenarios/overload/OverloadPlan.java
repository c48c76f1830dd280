package io.balsa.benchmarks.rig.scenarios.overload;

import static io.balsa.benchmarks.rig.plan.OptionParser.require;
import static io.balsa.benchmarks.rig.plan.OptionParser.requireWithin;

import java.time.Duration;
import java.util.List;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.hosts.Throttle;
import picocli.CommandLine.Option;

/** Holds the options of {@code rig overload}. */
public final class OverloadPlan {
    private static final int MAX_COUNT = 1_000_000;
    private static final int MAX_CLIENTS = 250;
    private static final int MAX_CALL_BYTES = 64 << 10;

    @Option(names = "--keys", paramLabel = "no|yes", description = "yes: with a cluster key and a client key")
    List<String> keyWords = List.of("no", "yes");
    @Option(names = "--rounds", paramLabel = "N", description = "how often each figure is taken")
    int rounds = 3;
    @Option(names = "--clients", paramLabel = "N", description = "remote clients")
    int clients = 4;
    @Option(names = "--call-us", paramLabel = "US", description = "how long the machine takes for a command or query")
    int callUs = 1000;
    @Option(names = "--timeout", paramLabel = "S", description = "how long a caller waits")
    double timeoutSeconds = 1;
    @Option(names = "--warmup", paramLabel = "S", description = "of calls that take no time, for each group")
    double warmUpSeconds = 2;
    @Option(names = "--ways", paramLabel = "NAME", description = "submit, at each member in turn; stream, one of "
        + "each remote client; query, remote ones at the leader")
    public List<Way> ways = List.of(Way.values());
    @Option(names = "--times", paramLabel = "X", description = "the loads, as multiples of the best rate; "
        + "with '', only that rate is measured")
    List<Double> times = List.of(2.0, 10.0);
    @Option(names = "--outstanding", paramLabel = "N", description = "calls under way in the closed loop")
    int outstanding = 64;
    @Option(names = "--seconds", paramLabel = "S", description = "counted of each load, after two timeouts")
    double windowSeconds = 1.5;
    @Option(names = "--recovery-cap", paramLabel = "S", description = "the longest wait for the usual latency")
    double recoveryCapSeconds = 8;
    @Option(names = "--size", paramLabel = "BYTES", description = "of a command or question")
    public int callBytes = Long.BYTES;
    @Option(names = "--link", paramLabel = "LINK", description = "such as 2mbit+20ms, between the host of the "
        + "clients and that of the group; needs root, and leaves out submit and --keys no")
    String link;
    @Option(names = "--throttle", paramLabel = "MS", description = "the clients get a process of their own, which "
        + "runs for so many ms in 100 after the warm-up; leaves out submit")
    Integer runMs;

    /** Drops the repeated items of lists, and throws an {@link IllegalArgumentException} for a value out of range. */
    public void check() {
        keyWords = distinct("--keys", keyWords);
        keyWords.forEach(word -> require(word.matches("no|yes"), "--keys takes no and yes, not '" + word + "'"));
        requireWithin("--rounds", rounds, 1, MAX_COUNT);
        requireWithin("--clients", clients, 1, MAX_CLIENTS);
        requireWithin("--call-us", callUs, 0, MAX_COUNT);
        requireTime("--timeout", timeoutSeconds);
        requireTime("--warmup", warmUpSeconds);
        ways = distinct("--ways", ways);
        times = times.stream().distinct().toList();
        times.forEach(load -> requireWithin("--times", load, 0.01, 1000));
        requireWithin("--outstanding", outstanding, 1, MAX_COUNT);
        requireTime("--seconds", windowSeconds);
        requireTime("--recovery-cap", recoveryCapSeconds);
        requireWithin("--size", callBytes, Long.BYTES, MAX_CALL_BYTES);
        if (runMs != null) {
            requireWithin("--throttle", runMs, 1, Throttle.PERIOD_MS);
        }
        if (link != null) {
            Link.parse(link);
            require(keyWords.contains("yes"), "--link needs --keys yes: a port without keys stays on loopback");
            keyWords = List.of("yes");
        }
        if (hasCallerProcess()) {
            ways = ways.stream().filter(way -> way != Way.SUBMIT).toList();
            require(!ways.isEmpty(), "--link and --throttle act on remote clients: add stream or query to --ways");
        }
    }

    public boolean hasCallerProcess() {
        return link != null || runMs != null;
    }

    boolean isThrottled() {
        return runMs != null && runMs < Throttle.PERIOD_MS;
    }

    public List<Boolean> keys() {
        return keyWords.stream().map("yes"::equals).toList();
    }

    public long callNs() {
        return 1000L * callUs;
    }

    public Duration timeout() {
        return duration(timeoutSeconds);
    }

    static Duration duration(double seconds) {
        return Duration.ofNanos(Math.round(1e9 * seconds));
    }

    private static <T> List<T> distinct(String option, List<T> items) {
        require(!items.isEmpty(), option + " needs a value");
        return items.stream().distinct().toList();
    }

    private static void requireTime(String option, double seconds) {
        requireWithin(option, seconds, 0.01, 3600);
    }
}
