package io.balsa.benchmarks.rig.scenarios;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.peers.Programs;
import io.balsa.benchmarks.rig.peers.RespClient;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.report.Table;

/**
 * Measures three young JVMs: the time to their first write, and their first commands one at a time, at the first leader
 * and at the follower that leads after a {@code kill -9}. The store idles first, and its CPU time is taken from
 * the tenth second.
 */
public final class Young implements AutoCloseable {
    static final int COMMANDS = 10_000;

    private static final Duration IDLE_FROM = Duration.ofSeconds(10);
    private static final Duration IDLE_FOR = Duration.ofSeconds(4);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int FIRST_PORT = Ports.firstFor(ProcessHandle.current().pid());
    private static final int CLIENT_PORT = FIRST_PORT + 50;
    private static final Table<Row> TABLE = new Table<Row>()
        .text("system", Row::system)
        .text("leader", Row::leader)
        .number("first write ms", "%,.0f", row -> row.firstNs() / 1e6)
        .text("idle, percent of a core", Row::idle)
        .number("p50 us of the first 100", "%,.0f", row -> row.micros(0, 100, 0.5))
        .number("to 1,000", "%,.0f", row -> row.micros(100, 1_000, 0.5))
        .number("to 10,000", "%,.0f", row -> row.micros(1_000, COMMANDS, 0.5))
        .number("p99 us", "%,.0f", row -> row.micros(0, COMMANDS, 0.99))
        .number("longest ms", "%.1f", row -> Arrays.stream(row.tookNs()).max().orElseThrow() / 1e6)
        .number("all, s", "%.2f", row -> Arrays.stream(row.tookNs()).sum() / 1e9);

    private final Scratch scratch = new Scratch();
    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final long startNs = System.nanoTime();

    /** Names what runs: the README's machine, or {@code balsa cluster}. */
    public enum Program { TYPED, STORE }

    private record Row(String system, String leader, long firstNs, String idle, long[] tookNs) {
        double micros(int from, int to, double quantile) {
            return Arrays.stream(tookNs, from, to).sorted().toArray()[(int) (quantile * (to - from))] / 1e3;
        }
    }

    /** Prints two rows for each system and repeat. */
    public static void run(int repeats, List<Program> systems) throws IOException, InterruptedException {
        System.out.println(TABLE.header());
        for (int left = repeats; left > 0; left--) {
            for (final Program system : systems) {
                try (Young young = new Young()) {
                    switch (system) {
                        case TYPED -> young.typed();
                        case STORE -> young.store();
                    }
                }
            }
        }
    }

    private void typed() throws IOException, InterruptedException {
        for (int id = 0; id < Subject.NODES; id++) {
            final Launch jvm = Jvm.of(YoungMember.class, ManagementFactory.getRuntimeMXBean().getInputArguments())
                .with(id, scratch.resolve("node" + id));
            Stream.of(0, 10, 20).forEach(offset -> jvm.with("127.0.0.1:" + (FIRST_PORT + offset)));
            start(jvm.words(), ProcessBuilder.Redirect.INHERIT);
        }
        final int leader = Integer.parseInt(nextLine());
        print("typed", "first", System.nanoTime() - startNs, "", times(nextLine()));
        final long killedNs = System.nanoTime();
        processes.get(leader).destroyForcibly();
        nextLine();
        print("typed", "next", System.nanoTime() - killedNs, "", times(nextLine()));
    }

    private static long[] times(String list) {
        return Stream.of(list.substring(1, list.length() - 1).split(", ")).mapToLong(Long::parseLong).toArray();
    }

    private void store() throws IOException, InterruptedException {
        final Path log = Path.of(System.getProperty("java.io.tmpdir"), "balsa-young-" + FIRST_PORT + ".log");
        start(List.of(Programs.find("balsa").orElseThrow().toString(), "cluster", "--dir",
            scratch.resolve("cluster").toString(), "--port", String.valueOf(CLIENT_PORT), "--raft-port",
            String.valueOf(FIRST_PORT)), ProcessBuilder.Redirect.to(log.toFile()));
        final List<ProcessHandle> nodes = new ArrayList<>();
        String line = nextLine();
        for (; !line.startsWith("ready"); line = nextLine()) {
            if (line.matches("node \\d+ pid .*")) {
                nodes.add(ProcessHandle.of(Long.parseLong(line.split(" ", -1)[3])).orElseThrow());
            }
        }
        final int leader = Integer.parseInt(line.split("[= ]", -1)[2]);
        set(leader, 1);
        final long firstNs = System.nanoTime() - startNs;
        TimeUnit.NANOSECONDS.sleep(IDLE_FROM.toNanos() - firstNs);
        final long cpuNs = cpuNs(nodes);
        Thread.sleep(IDLE_FOR);
        final String idle = String.format(Locale.ROOT, "%.1f", 100.0 * (cpuNs(nodes) - cpuNs) / IDLE_FOR.toNanos());
        print("store", "first", firstNs, idle, set(leader, COMMANDS));
        final long killedNs = System.nanoTime();
        nodes.get(leader).destroyForcibly();
        final int next = Await.first(List.of((leader + 1) % Subject.NODES, (leader + 2) % Subject.NODES), Young::leads,
            "the next leader", Duration.ofMillis(10));
        final long electedNs = System.nanoTime() - killedNs;
        final long[] tookNs = set(next, COMMANDS);
        print("store", "next", electedNs + tookNs[0], "", tookNs);
        Files.delete(log);
    }

    private long cpuNs(List<ProcessHandle> nodes) {
        return Stream.concat(nodes.stream(), processes.stream().map(Process::toHandle))
            .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos()).sum();
    }

    private static boolean leads(int node) {
        try (Socket socket = connect(node)) {
            socket.getOutputStream().write(RespClient.request(RespClient.ascii("ROLE")));
            return replies(socket).lines().skip(2).findFirst().orElse("").equals("master");
        } catch (IOException notNow) {
            return false;
        }
    }

    private static long[] set(int node, int count) throws IOException {
        final long[] tookNs = new long[count];
        try (Socket socket = connect(node)) {
            final BufferedReader replies = replies(socket);
            for (int i = 0; i < count; i++) {
                final byte[] request =
                    RespClient.request(RespClient.ascii("SET"), RespClient.ascii("key" + i % 1_024), new byte[64]);
                final long sentNs = System.nanoTime();
                socket.getOutputStream().write(request);
                final String reply = replies.readLine();
                tookNs[i] = System.nanoTime() - sentNs;
                if (!"+OK".equals(reply)) {
                    throw new IOException("node " + node + " answered a SET with " + reply);
                }
            }
        }
        return tookNs;
    }

    private static Socket connect(int node) throws IOException {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), CLIENT_PORT + node);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static BufferedReader replies(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    }

    private void start(List<String> command, ProcessBuilder.Redirect errors) throws IOException {
        final Process process = new ProcessBuilder(command).redirectError(errors).start();
        processes.add(process);
        Thread.ofPlatform().daemon()
            .start(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(lines::add));
    }

    private String nextLine() throws InterruptedException {
        final String line = lines.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (line == null) {
            throw new IllegalStateException("the nodes were silent for " + TIMEOUT.toSeconds() + " s");
        }
        return line;
    }

    private static void print(String system, String leader, long firstNs, String idle, long[] tookNs) {
        System.out.println(TABLE.line(new Row(system, leader, firstNs, idle, tookNs)));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.toHandle().destroy());
        processes.forEach(process -> process.onExit().join());
        scratch.close();
    }
}
