package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.benchmarks.JvmArguments;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.GroupHost;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.benchmarks.rig.scenarios.groups.GroupsPlan.Costs.Part;
import io.balsa.benchmarks.rig.scenarios.groups.HostProcess.Request;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.report.Spread;
import org.agrona.IoUtil;

/** Takes three {@link HostProcess}es through a start, a rest, a load, a kill and each {@link Disturbance}. */
final class GroupCosts implements AutoCloseable {
    /** Each host submits so many commands to each group before it is weighed. */
    private static final int FEW_COMMANDS = 3;
    /** The hosts found their groups in step, since a host that is ahead would win most elections. */
    private static final int FOUNDED_AT_ONCE = 10;
    /** Lets what follows a disturbance count for it, such as an election. */
    private static final int AFTERMATH_MS = 1000;
    private static final int SETTLE_SECONDS = 30;

    private final GroupsPlan.Costs plan;
    private final Setting setting;
    private final Consumer<Cell> cells;
    private final Child[] hosts = new Child[Subject.NODES];

    GroupCosts(GroupsPlan.Costs plan, Setting setting, Consumer<Cell> cells) {
        this.plan = plan;
        this.setting = setting;
        this.cells = cells;
    }

    void measure() throws IOException, InterruptedException {
        if (plan.parts.contains(Part.SIZES)) {
            launchAll(false);
            grow(1);
            sharedMemory("a single member");
            close();
            launchAll(true);
            furtherMembers();
        } else {
            launchAll(true);
            found(plan.groups);
        }
        if (plan.parts.contains(Part.IDLE)) {
            idle();
        }
        if (plan.parts.contains(Part.LOAD)) {
            load("warming up", plan.warmUpSeconds);
            load("under load", plan.seconds);
        }
        if (plan.parts.contains(Part.FAULTS)) {
            awaitEven();
            kill();
            warmUp();
            for (Disturbance disturbance : Disturbance.values()) {
                disturb(disturbance);
            }
        }
    }

    private void launchAll(boolean asHosts) throws IOException {
        IoUtil.delete(setting.memory().toFile(), false);
        Files.createDirectories(setting.memory());
        for (int id = 0; id < hosts.length; id++) {
            IoUtil.delete(setting.home(id).toFile(), false);
            launch(id, asHosts);
        }
    }

    /** Starts with a small heap, so that the resident memory follows what is used. */
    private void launch(int id, boolean asHost) throws IOException {
        final List<String> options = new ArrayList<>(JvmArguments.ofBalsa());
        options.addAll(plan.jvmOptions("-Xms16m", "-Xmx" + Math.max(1024, 2 * plan.groups) + 'm',
            "-D" + Ports.PROPERTY + '=' + Ports.of(0, 0)));
        hosts[id] = Jvm.of(HostProcess.class, options).with(id, asHost, plan.typed).with(setting.arguments())
            .errorsTo(Redirect.INHERIT).start();
    }

    private void found(int groups) {
        for (int founded = 0; founded < groups; founded += FOUNDED_AT_ONCE) {
            askAll(Request.FOUND, Math.min(groups, founded + FOUNDED_AT_ONCE));
        }
    }

    private void grow(int groups) {
        found(groups);
        for (int i = 0; i < FEW_COMMANDS; i++) {
            askAll(Request.WRITE);
        }
    }

    private void furtherMembers() throws IOException, InterruptedException {
        grow(1);
        final Results one = askAll(Request.WEIGH);
        final double diskOfOne = mibOfHost(setting.dir());
        grow(plan.groups);
        final Results all = askAll(Request.WEIGH);
        final int further = plan.groups - 1;
        final ToDoubleFunction<String> mib = name -> mostGrowth(one, all, name) / 1024 / further;
        tell("each further member: heap and direct memory, MiB",
            mib.applyAsDouble("heapKib") + mib.applyAsDouble("directKib"));
        tell("each further member: resident memory, MiB", mib.applyAsDouble("residentKib"));
        tell("each further member: resident without mapped files, MiB", mib.applyAsDouble("anonymousKib"));
        tell("each further member: disk, MiB", (mibOfHost(setting.dir()) - diskOfOne) / further);
        for (String name : List.of("descriptors", "mappings")) {
            tell("each further member: " + name, mostGrowth(one, all, name) / further);
        }
    }

    private void idle() throws IOException, InterruptedException {
        askAll(Request.WRITE);
        awaitEven();
        final Results before = askAll(Request.COUNT);
        tell("a host just after its last commands: CPU, % of a core", percentOfCoreAtRest());
        tell("an idle host: CPU, % of a core", percentOfCoreAtRest());
        final Results after = askAll(Request.COUNT);
        tell("an idle host: Java threads", spread(after, "javaThreads").greatest());
        tell("an idle host: all threads", spread(after, "threads").greatest());
        sharedMemory("an idle host");
        tell("elections while idle", elections(before, after, "terms", "transfers"));
        tell("transfers while idle", allGrowth(before, after, "transfers"));
        tell("leaders of a host, fewest", spread(after, "leaders").least());
        tell("leaders of a host, most", spread(after, "leaders").greatest());
    }

    private double percentOfCoreAtRest() throws InterruptedException {
        final long[] cpuNs = Stream.of(hosts).mapToLong(Child::cpuNs).toArray();
        final long fromNs = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(GroupsPlan.ns(plan.idleSeconds));
        return 100 * most(id -> (double) (hosts[id].cpuNs() - cpuNs[id])) / (System.nanoTime() - fromNs);
    }

    /** Goes on with uneven leaders too. Their counts then explain the transfers. */
    private void load(String when, double seconds) throws InterruptedException {
        EvenLeaders.awaitAtMost(SETTLE_SECONDS, plan.groups, this::leaders);
        final Results before = askAll(Request.COUNT);
        final Results loads = askAll(Request.LOAD, seconds);
        Thread.sleep(AFTERMATH_MS);
        final Results after = askAll(Request.COUNT);
        final Spread leaders = spread(before, "leaders");
        tell(when + ": difference of the hosts' leaders before", leaders.greatest() - leaders.least());
        tell(when + ": elections", elections(before, after, "terms", "transfers"));
        tell(when + ": transfers", allGrowth(before, after, "transfers"));
        tell(when + ": commands a second", sum(loads, "perSecond"));
        tell(when + ": p99, ms", spread(loads, "p99Ms").greatest());
        tell(when + ": failed commands", sum(loads, "failed"));
        tell(when + ": garbage collection, ms", mostGrowth(before, after, "gcMs"));
    }

    private void kill() throws IOException, InterruptedException {
        final long killNs = System.nanoTime();
        hosts[0].kill();
        ask(List.of(1, 2), Request.WRITE);
        final long returnNs = System.nanoTime();
        launch(0, true);
        final double timeoutNs = spread(ask(List.of(0), Request.START, plan.groups), "timeoutNs").median();
        final long startedNs = System.nanoTime();
        tell("kill -9 until all groups serve, election timeouts", (returnNs - killNs) / timeoutNs);
        tell("its return until all its members run, s", (startedNs - returnNs) / 1e9);
        tell("its return until the leaders are even, s", (awaitEven() - returnNs) / 1e9);
    }

    private long awaitEven() throws InterruptedException {
        return EvenLeaders.await(plan.groups, this::leaders);
    }

    private double[] leaders() {
        return askAll(Request.COUNT).values(any -> true, "leaders");
    }

    /** Floods for half of the time, and leaves the compilers the other half. */
    private void warmUp() throws InterruptedException {
        askAll(Request.PROBE);
        cause(Disturbance.FLOOD, plan.warmUpSeconds / 2);
        cause(Disturbance.NONE, plan.warmUpSeconds / 2);
        askAll(Request.DELAYS);
    }

    private void disturb(Disturbance disturbance) throws InterruptedException {
        final Results before = askAll(Request.COUNT);
        askAll(Request.PROBE);
        cause(disturbance, plan.seconds);
        Thread.sleep(AFTERMATH_MS);
        final Results delays = askAll(Request.DELAYS);
        final Results after = askAll(Request.COUNT);
        cells.accept(Cell.of(Map.of("disturbance", disturbance.words()), Map.of(
            "write", spread(delays, "write").greatest(), "writeP50", spread(delays, "writeP50").greatest(),
            "read", spread(delays, "read").greatest(),
            "elections", elections(before, after, "quietTerms", "quietTransfers"),
            "transfers", allGrowth(before, after, "quietTransfers"),
            "gcMs", mostGrowth(before, after, "gcMs"))));
    }

    /** Returns after the given time, or later if the disturbance lasts longer. */
    private void cause(Disturbance disturbance, double seconds) throws InterruptedException {
        final int leader = Await.first(List.of(0, 1, 2),
            id -> spread(ask(List.of(id), Request.COUNT), GroupHost.name(disturbance.group())).median() == id,
            "a leader of the group that " + disturbance.words());
        final long untilNs = System.nanoTime() + GroupsPlan.ns(seconds);
        ask(List.of(leader), Request.DISTURB, disturbance, (int) (seconds * 1000), plan.snapshotMib);
        TimeUnit.NANOSECONDS.sleep(untilNs - System.nanoTime());
    }

    private void sharedMemory(String whose) throws IOException, InterruptedException {
        tell(whose + ": /dev/shm, MiB", mibOfHost(setting.memory()));
    }

    /** Returns a third of the blocks that a directory takes, which Java cannot tell of sparse files. */
    private double mibOfHost(Path dir) throws IOException, InterruptedException {
        final String kib = Launch.of("du", "-sk", dir).run().lines().getLast().split("\t", -1)[0];
        return Double.parseDouble(kib) / 1024 / hosts.length;
    }

    private void tell(String figure, double value) {
        cells.accept(Cell.of(Map.of("figure", figure), Map.of("value", value)));
    }

    private static Spread spread(Results answers, String name) {
        return Spread.of(answers.values(any -> true, name));
    }

    private static double sum(Results answers, String name) {
        return DoubleStream.of(answers.values(any -> true, name)).sum();
    }

    /** Every host sees a new term, but only the successor's counts a transfer. The hosts are read a moment apart. */
    private double elections(Results before, Results after, String terms, String transfers) {
        return Math.max(0, mostGrowth(before, after, terms) - allGrowth(before, after, transfers));
    }

    private static double allGrowth(Results before, Results after, String name) {
        return sum(after, name) - sum(before, name);
    }

    private double mostGrowth(Results before, Results after, String name) {
        return most(id -> after.cells().get(id).number(name) - before.cells().get(id).number(name));
    }

    private double most(IntToDoubleFunction ofHost) {
        return IntStream.range(0, hosts.length).mapToDouble(ofHost).max().orElseThrow();
    }

    private Results askAll(Object... request) {
        return ask(List.of(0, 1, 2), request);
    }

    /** Lets these hosts work on a request side by side, and returns their answers in the same order. */
    private Results ask(List<Integer> ids, Object... request) {
        final String line = Stream.of(request).map(String::valueOf).collect(Collectors.joining(" "));
        try {
            for (int id : ids) {
                hosts[id].send(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Results(ids.stream()
            .map(id -> hosts[id].output().lines().filter(answer -> answer.startsWith(Cell.PREFIX)).findFirst()
                .orElseThrow(() -> new IllegalStateException("host " + id + " ended during " + line + ", see above")))
            .map(Cell::parse).toList());
    }

    @Override
    public void close() {
        Stream.of(hosts).filter(Objects::nonNull).forEach(Child::close);
    }
}
