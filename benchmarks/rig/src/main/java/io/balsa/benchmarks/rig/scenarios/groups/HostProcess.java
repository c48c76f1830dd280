package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.BalsaMember;
import io.balsa.benchmarks.rig.peers.GroupHost;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.TypedNode;
import org.HdrHistogram.Histogram;

/**
 * Runs one host for {@link GroupCosts}. It answers each line of its standard input with a {@link Cell}, and ends with
 * that input. While it is idle, the main thread is the only one that the rig adds.
 */
final class HostProcess {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int FIRST_QUIET = Disturbance.values().length;
    /** One quiet group is written and another is read, so that the reads wait for no disk. */
    static final int FEWEST_GROUPS = FIRST_QUIET + 2;
    private static final int PROBE_PAUSE_MS = 5;
    private static final byte[] PLAIN = Disturbance.NONE.command(0);

    private final IntFunction<BalsaNode> members;
    private final boolean isTyped;
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final Map<String, Future<Histogram>> probes = new HashMap<>();
    private final Map<Integer, Transfers> transfers = new HashMap<>();
    private volatile boolean isProbing;

    /** Begins a line, which goes on with the arguments named here. */
    enum Request {
        /** Founds groups side by side until there are so many: the number. */
        FOUND,
        /** Starts the members of existing groups one after the other: the number. */
        START,
        /** Submits a command to every group at once, and waits for all. */
        WRITE,
        /** Runs a {@link LeaderLoad}: the seconds. */
        LOAD,
        /** Tells the leaderships, terms, transfers, threads and times. */
        COUNT,
        /** Collects the garbage, and tells the memory, the descriptors and the mappings. */
        WEIGH,
        /** Begins to call two quiet groups. */
        PROBE,
        /** Ends those calls, and tells how long they took. */
        DELAYS,
        /** Causes a disturbance: its name, the milliseconds, and the mebibytes of a snapshot. */
        DISTURB
    }

    private HostProcess(IntFunction<BalsaNode> members, boolean isTyped) {
        this.members = members;
        this.isTyped = isTyped;
    }

    /** Arguments: the id, whether it is a host or else a single member, whether it is typed, and a {@link Setting}. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the process halts before a handler would print it
    public static void main(String[] args) {
        Logger.getLogger("").setLevel(Level.SEVERE);
        final int id = Integer.parseInt(args[0]);
        final Setting setting = Setting.parse(List.of(args).subList(3, args.length));
        int status = 1;
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            final HostProcess process =
                new HostProcess(members(id, Boolean.parseBoolean(args[1]), setting), Boolean.parseBoolean(args[2]));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                System.out.println(Cell.of(Map.of("host", args[0]), process.answer(line.split(" ", -1))).line());
            }
            status = 0;
        } catch (Exception | Error e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static IntFunction<BalsaNode> members(int id, boolean isHost, Setting setting) {
        if (!isHost) {
            return group -> BalsaMember.described(id, setting, true, MmapConfig.defaults(), raft -> {});
        }
        final BalsaHost host = BalsaMember.host(id, setting, true);
        return group -> host.group(GroupHost.name(group));
    }

    private Map<String, Double> answer(String[] words) throws IOException, InterruptedException, ExecutionException {
        final Map<String, Double> figures = new HashMap<>();
        switch (Request.valueOf(words[0])) {
            case FOUND -> found(Integer.parseInt(words[1]));
            case START -> {
                while (nodes.size() < Integer.parseInt(words[1])) {
                    nodes.add(start(nodes.size(), false));
                }
                figures.put("timeoutNs", (double) nodes.getFirst().config().electionTimeout().toNanos());
            }
            case WRITE -> nodes.stream().map(node -> node.submitAsync(isTyped ? TypedCount.COMMAND : PLAIN, TIMEOUT))
                .toList().forEach(outcome -> outcome.join().orElseThrow());
            case LOAD -> figures.putAll(LeaderLoad.run(nodes, Double.parseDouble(words[1])));
            case COUNT -> count(figures);
            case WEIGH -> weigh(figures);
            case PROBE -> {
                isProbing = true;
                probe("write", () -> nodes.get(FIRST_QUIET).submit(PLAIN, TIMEOUT).orElseThrow());
                probe("read", () -> nodes.get(FIRST_QUIET + 1).read(() -> 0, TIMEOUT));
            }
            case DELAYS -> {
                isProbing = false;
                for (Map.Entry<String, Future<Histogram>> probe : probes.entrySet()) {
                    figures.put(probe.getKey(), probe.getValue().get().getMaxValue() / 1e6);
                    figures.put(probe.getKey() + "P50", probe.getValue().get().getValueAtPercentile(50) / 1e6);
                }
            }
            case DISTURB -> {
                final Disturbance disturbance = Disturbance.valueOf(words[1]);
                disturbance.cause(nodes.get(disturbance.group()), Integer.parseInt(words[2]),
                    Integer.parseInt(words[3]));
            }
        }
        return figures;
    }

    private void found(int groups) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            IntStream.range(nodes.size(), groups)
                .mapToObj(group -> CompletableFuture.supplyAsync(() -> start(group, true), threads)).toList()
                .forEach(started -> nodes.add(started.join()));
        }
    }

    private RaftNode<Long> start(int group, boolean isFirstStart) {
        final StateMachine<Long> machine =
            isTyped ? TypedNode.stateMachine(new TypedCount()) : new Disturbance.Replica();
        return members.apply(group).bootstrap(isFirstStart).start(ExactlyOnce.of(machine, Codec.LONG));
    }

    private void count(Map<String, Double> figures) throws IOException {
        for (int group = 0; group < nodes.size(); group++) {
            final Leadership leadership = nodes.get(group).leadership();
            figures.merge("leaders", leadership.leads() ? 1.0 : 0.0, Double::sum);
            figures.merge("terms", (double) leadership.term(), Double::sum);
            final double transferred =
                transfers.computeIfAbsent(group, any -> new Transfers()).of(nodes.get(group), leadership.term());
            figures.merge("transfers", transferred, Double::sum);
            if (group < FIRST_QUIET) {
                figures.put(GroupHost.name(group), (double) leadership.leaderId());
            } else {
                figures.merge("quietTerms", (double) leadership.term(), Double::sum);
                figures.merge("quietTransfers", transferred, Double::sum);
            }
        }
        figures.put("javaThreads", (double) ManagementFactory.getThreadMXBean().getThreadCount());
        figures.put("threads", kernelFigure("Threads"));
        figures.put("gcMs", ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToDouble(GarbageCollectorMXBean::getCollectionTime).sum());
    }

    private static void weigh(Map<String, Double> figures) throws IOException, InterruptedException {
        System.gc();
        final long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        Thread.sleep(1000); // other threads free dead buffers, and return the spare heap to the kernel
        figures.put("heapKib", heap / 1024.0);
        figures.put("directKib", ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct")).mapToDouble(BufferPoolMXBean::getMemoryUsed).sum() / 1024);
        figures.put("residentKib", kernelFigure("VmRSS"));
        figures.put("anonymousKib", kernelFigure("RssAnon"));
        figures.put("mappings", (double) Files.readAllLines(Path.of("/proc/self/maps")).size());
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            figures.put("descriptors", (double) descriptors.count());
        }
    }

    private void probe(String name, Runnable call) {
        final FutureTask<Histogram> probe = new FutureTask<>(() -> {
            final Histogram latencies = new Histogram(3);
            while (isProbing) {
                final long startNs = System.nanoTime();
                call.run();
                latencies.recordValue(System.nanoTime() - startNs);
                Thread.sleep(PROBE_PAUSE_MS);
            }
            return latencies;
        });
        probes.put(name, probe);
        Thread.ofPlatform().name("probe-" + name).start(probe);
    }

    /** Returns a number of this process's status in {@code /proc}. */
    static double kernelFigure(String name) throws IOException {
        return Double.parseDouble(Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(line -> line.startsWith(name + ':')).findFirst().orElseThrow().replaceAll("\\D", ""));
    }
}
