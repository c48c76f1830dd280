package io.balsa.benchmarks.hosts;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes network namespaces that reach each other over an emulated {@link Link}, and runs commands in them. */
public final class Hosts implements AutoCloseable {
    /** RFC 2544 reserves 198.18.0.0/15 for benchmarks. */
    private static final String NETWORK = "198.18.0.";
    private static final String CALLERS = "198.18.1.";
    private static final String CALLER = CALLERS + 1;
    private static final List<String> IP = List.of("ip", "-batch", "-");

    private final Path scratch;
    /** Each of these processes keeps one namespace alive. */
    private final List<Responder> holders = new ArrayList<>();
    private final List<String> environment = new ArrayList<>();
    private Responder emulator;
    private String routeOptions = "";
    private boolean hasCaller;

    private Hosts(Path scratch) {
        this.scratch = scratch;
    }

    /** Returns one line that says why this process cannot make hosts, or empty if it can. */
    public static Optional<String> obstacle() {
        for (List<String> probe : List.of(List.of("unshare", "-V"), List.of("nsenter", "-V"), List.of("ip", "-V"),
            List.of("cc", "--version"))) {
            try {
                Responder.run(probe, "");
            } catch (IOException e) {
                return Optional.of("hosts need the program " + probe.getFirst()
                    + " on the PATH: install util-linux, iproute2 and gcc");
            }
        }
        try {
            Responder.run(isolated(List.of("ip", "tuntap", "add", "wire", "mode", "tun")), "");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("hosts need the rights for namespaces and /dev/net/tun (" + e.getMessage()
                + "): run as root, or in a privileged container");
        }
    }

    /**
     * Wraps a command so that it gets an empty network of its own. However it ends, the kernel then kills all processes
     * that it has started.
     */
    public static List<String> isolated(List<String> command) {
        return joined(List.of("unshare", "--net", "--pid", "--mount-proc", "--kill-child"), command);
    }

    /** Makes the hosts 0 to {@code count - 1}, on a link without limits. Programs are compiled into {@code scratch}. */
    public static Hosts create(int count, Path scratch) throws IOException {
        final Hosts hosts = new Hosts(scratch);
        try {
            hosts.start(count);
            return hosts;
        } catch (IOException e) {
            hosts.close();
            throw e;
        }
    }

    private void start(int count) throws IOException {
        final List<String> command = new ArrayList<>(List.of(compile("emulator", List.of())));
        for (int id = 0; id < count; id++) {
            // TCP would otherwise begin a connection with what it has learnt about an earlier link.
            holders.add(new Responder("host " + id, List.of("unshare", "--net", "sh", "-c",
                "echo 1 >/proc/sys/net/ipv4/tcp_no_metrics_save && echo " + Responder.READY + " && exec cat")));
            command.add(namespace(id));
        }
        emulator = new Responder("the link emulator", command);
        for (int id = 0; id < count; id++) {
            configure(id, "link set lo up", "address add " + address(id) + " dev wire",
                "link set wire txqueuelen 20000 up");
        }
        route("dev wire");
    }

    /** Returns the IPv4 address of a host. */
    public static String address(int id) {
        return NETWORK + (id + 1);
    }

    /** Wraps a command so that it runs on a host, as the very process that the caller starts. */
    public List<String> on(int id, List<String> command) {
        return joined(joined(List.of("nsenter", "--net=" + namespace(id), "env"), environment), command);
    }

    /** Gives later commands the socket buffers of a computer with this {@code rmem_max} and {@code wmem_max}. */
    public void limitSocketBuffers(int bytes) throws IOException {
        final Path library = Path.of(compile("buffer-limit", List.of("-shared", "-fPIC", "-DLIMIT=" + bytes, "-ldl")));
        // LD_PRELOAD alone would split a path at its spaces.
        environment.addAll(List.of("LD_LIBRARY_PATH=" + library.getParent(), "LD_PRELOAD=" + library.getFileName()));
    }

    /** Chooses the congestion control of later TCP connections between the hosts, such as cubic or bbr. */
    public void useCongestionControl(String name) throws IOException {
        routeOptions = " congctl " + name;
        route("dev wire");
    }

    /**
     * Lets this process reach every host at its address, past the emulated link.
     *
     * @throws IllegalStateException unless this process is {@link #isolated}, which protects the computer's network
     */
    public void connectCaller() throws IOException {
        if (ProcessHandle.current().pid() != 1 || !Files.readString(Path.of("/proc/net/fib_trie")).isBlank()) {
            throw new IllegalStateException("this process has a network already: start it through Hosts.isolated");
        }
        hasCaller = true;
        Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
        for (int id = 0; id < holders.size(); id++) {
            final String device = "host" + id;
            Responder.run(IP, lines("link set lo up",
                "link add " + device + " up type veth peer name caller netns " + holders.get(id).pid(),
                "address add " + CALLER + " peer " + address(id) + " dev " + device));
            configure(id, "link set caller up", "address add " + address(id) + " peer " + CALLER + " dev caller");
        }
    }

    /**
     * Changes the address from which this process reaches a host. Needs {@link #connectCaller}, and rules out
     * {@link #bypassLink}.
     *
     * @param number the last byte of the new address, from 2 to 254
     */
    public void moveCaller(int id, int number) throws IOException {
        configure(id, "route replace " + CALLERS + "0/24 dev caller");
        configureWithCaller(List.of(), lines("address flush dev host" + id,
            "address add " + CALLERS + number + " peer " + address(id) + " dev host" + id));
    }

    /** Hides the route to a host, here and at some other hosts, behind one of a type such as {@code blackhole}. */
    public void withdrawRoute(Collection<Integer> from, int to, String type) throws IOException {
        configureWithCaller(from, "route prepend " + type + " " + address(to));
    }

    /** Undoes the {@link #withdrawRoute} that had these arguments. */
    public void restoreRoute(Collection<Integer> from, int to, String type) throws IOException {
        configureWithCaller(from, "route delete " + type + " " + address(to));
    }

    private void configureWithCaller(Collection<Integer> ids, String request) throws IOException {
        if (!hasCaller) {
            throw new IllegalStateException("this process may be in the computer's network: call connectCaller first");
        }
        Responder.run(IP, request);
        for (int id : ids) {
            configure(id, request);
        }
    }

    /** Sends all further packets between the hosts over this link. Connections stay open. */
    public void use(Link link) throws IOException {
        emulator.ask("link " + link.bytesPerSecond() * Byte.SIZE + " " + link.roundTripNs() / 2 + " " + link.loss()
            + " " + link.queueBytes());
        route("dev wire");
    }

    /** Drops all that a host sends to these others over the link, in place of its former cut. An empty cut mends it. */
    public void cut(int from, Collection<Integer> unreachable) throws IOException {
        emulator.ask("cut " + from + " " + unreachable.stream().mapToLong(to -> 1L << to).reduce(0, (a, b) -> a | b));
    }

    /** Lets the kernel alone carry all further packets, uncounted, as on loopback. Needs {@link #connectCaller}. */
    public void bypassLink() throws IOException {
        route("via " + CALLER);
    }

    /** Returns the counts of a host since it was made. Any thread may ask. */
    public Traffic traffic(int id) throws IOException {
        final long[] counts = Arrays.stream(emulator.ask("count").strip().split(" ", -1)).skip(3L * id)
            .mapToLong(Long::parseLong).toArray();
        return new Traffic(counts[0], counts[1], counts[2]);
    }

    /** Returns the emulator's CPU time so far, which includes the kernel's work for the receiving hosts. */
    public long cpuNs() {
        return emulator.cpuNs();
    }

    /** Ends the link. A namespace goes once the commands that the caller has started in it have ended too. */
    @Override
    public void close() {
        if (emulator != null) {
            emulator.close();
        }
        holders.forEach(Responder::close);
    }

    private void route(String way) throws IOException {
        for (int id = 0; id < holders.size(); id++) {
            configure(id, "route replace " + NETWORK + "0/24 " + way + routeOptions);
        }
    }

    private void configure(int id, String... requests) throws IOException {
        Responder.run(on(id, IP), lines(requests));
    }

    private String namespace(int id) {
        return "/proc/" + holders.get(id).pid() + "/ns/net";
    }

    private String compile(String name, List<String> options) throws IOException {
        final String product = scratch.resolve(name).toAbsolutePath().toString();
        try (InputStream source = Hosts.class.getResourceAsStream(name + ".c")) {
            Responder.run(joined(List.of("cc", "-O2", "-o", product, "-x", "c", "-"), options),
                new String(source.readAllBytes(), StandardCharsets.UTF_8));
        }
        return product;
    }

    private static String lines(String... lines) {
        return String.join("\n", lines);
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
