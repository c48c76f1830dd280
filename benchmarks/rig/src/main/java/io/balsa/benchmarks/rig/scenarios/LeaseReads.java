package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.benchmarks.JvmArguments;
import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.report.Table;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import org.HdrHistogram.Histogram;

/**
 * Times a read by lease beside one by a round, with 20 ms between three emulated hosts. A priority brings the lead to
 * member 0, where one caller reads with {@code look}. {@code rig lease} runs it, in about 40 s.
 */
public final class LeaseReads {
    private static final String LINK = "regions20";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long MEASURE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int REPEATS = 3;
    private static final int MAX_SECONDS = 110;
    private static final int EX_UNAVAILABLE = 69;
    private static final Table<Row> TABLE = new Table<Row>()
        .text("reading", Row::reading)
        .number("reads", "%,.0f", row -> row.took().getTotalCount())
        .number("p50 us", "%,.1f", row -> row.took().getValueAtPercentile(50) / 1e3)
        .number("p99 us", "%,.1f", row -> row.took().getValueAtPercentile(99) / 1e3)
        .number("max us", "%,.0f", row -> row.took().getMaxValue() / 1e3);

    private record Row(Reading reading, Histogram took) {
    }

    private LeaseReads() {
    }

    /** Runs the member with the given id and directory, until its input ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        runMember(Integer.parseInt(args[0]), Path.of(args[1]));
    }

    public static void run() throws IOException, InterruptedException {
        Hosts.obstacle().ifPresent(obstacle -> {
            System.err.println("rig: " + obstacle);
            System.exit(EX_UNAVAILABLE);
        });
        final List<Child> members = new ArrayList<>();
        try (Scratch scratch = new Scratch(); Hosts hosts = Hosts.create(Subject.NODES, scratch.resolve("."))) {
            hosts.use(Link.parse(LINK));
            try {
                for (int id = 0; id < Subject.NODES; id++) {
                    members.add(start(hosts, id, scratch.resolve("member-" + id)));
                }
                if (!members.getFirst().endsWithin(Duration.ofSeconds(MAX_SECONDS))
                    || members.getFirst().status() != 0) {
                    throw new IllegalStateException("member 0 did not finish its reads, see above");
                }
            } finally {
                for (final Child member : members) {
                    member.endInput();
                    member.endsWithin(TIMEOUT);
                    member.close();
                }
            }
        }
    }

    private static Child start(Hosts hosts, int id, Path dir) throws IOException {
        final Launch jvm = Jvm.of(LeaseReads.class, Stream.concat(JvmArguments.ofBalsa().stream(),
            Stream.of("-Xmx256m")).toList()).with(id, dir);
        return Launch.of(hosts.on(id, jvm.words())).outputTo(Redirect.INHERIT).errorsTo(Redirect.INHERIT).start();
    }

    private static void runMember(int id, Path dir) throws IOException, InterruptedException {
        NodeLogs.warningsOnly();
        final Map<Integer, String> members =
            Map.of(0, Hosts.address(0) + ":9000", 1, Hosts.address(1) + ":9000", 2, Hosts.address(2) + ":9000");
        try (RaftNode<Void> node = BalsaNode.of(id, members, dir).cluster("lease").bootstrap(true).insecure(true)
            .start((index, term, command, offset, length) -> null)) {
            if (id == 0) {
                measure(node);
            } else {
                System.in.readAllBytes();
            }
        }
    }

    private static void measure(RaftNode<Void> node) throws InterruptedException {
        Await.first(List.of(node),
            it -> it.setPriorities(Map.of(0, 1), TIMEOUT) instanceof ChangeOutcome.Done
                && it.setLease(Duration.ofMillis(250), TIMEOUT) instanceof ChangeOutcome.Done
                && it.leadership().leads(),
            "the lead of member 0", Duration.ofMillis(200));
        read(node, Reading.LEASE);
        System.out.println(Link.parse(LINK).describe() + "\n\n" + TABLE.header());
        for (int repeat = 0; repeat < REPEATS; repeat++) {
            for (final Reading reading : List.of(Reading.LEADER, Reading.LEASE)) {
                System.out.println(TABLE.line(new Row(reading, read(node, reading))));
            }
        }
    }

    private static Histogram read(RaftNode<Void> node, Reading reading) {
        return BlockingCallers.onThisThread(() -> {
            final LookOutcome<Integer> outcome = node.look(() -> 1, reading, TIMEOUT);
            if (!(outcome instanceof LookOutcome.Seen)) {
                throw new IllegalStateException("a read was not answered: " + outcome);
            }
        }, MEASURE_NS);
    }
}
