package processes;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;

/**
 * Runs three members as processes, on free ports. Each writes a log beside its directory. The arguments of their main
 * class begin with the id, the directory, the first of nine ports and the key list.
 */
public final class Members implements AutoCloseable {
    private static final int PORTS = 9;

    public final int firstPort = FreePorts.neighbours(PORTS);
    private final Process[] processes = new Process[3];
    /** Where the output of each member's newest process begins in its log. */
    private final int[] logStarts = new int[processes.length];
    private final Thread atExit = new Thread(this::killAll);
    private final Path dir;
    private final Class<?> main;
    private final String cluster;

    /** Starts all members, with {@code last} as their last arguments. {@code rights} has an entry for each client. */
    public Members(Path dir, Class<?> main, String cluster, Map<String, String> rights, String... last)
        throws IOException {
        this.dir = dir;
        this.main = main;
        this.cluster = cluster;
        Files.write(dir.resolve("keys"), rights.keySet().stream().map(name -> admit(name, rights.get(name))).toList());
        Files.setPosixFilePermissions(dir.resolve("keys"), PosixFilePermissions.fromString("rw-------"));
        Runtime.getRuntime().addShutdownHook(atExit);
        for (int id = 0; id < processes.length; id++) {
            start(id, last);
        }
    }

    /** Writes a new key, and returns its line for the members' list. */
    private String admit(String name, String rights) {
        final ClientKey key = ClientKey.generate();
        key.write(key(name));
        return name + " " + key.text() + " " + rights;
    }

    public Path key(String name) {
        return dir.resolve(name + ".key");
    }

    /** Returns the address of a member's client port. */
    public String address(int id) {
        return "127.0.0.1:" + (firstPort + id);
    }

    public BalsaClient connect(String name) {
        return connect(name, List.of(address(0), address(1), address(2)));
    }

    public BalsaClient connect(String name, List<String> addresses) {
        return BalsaClient.of(addresses).cluster(cluster).key(ClientKey.read(key(name))).open();
    }

    public void start(int id, String... last) throws IOException {
        final List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.matches("--(add|enable)-.*|-Dsun\\.misc\\..*")).forEach(command::add);
        command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dbalsa.warmUp=false",
            "-cp", System.getProperty("java.class.path"), main.getName(), "" + id,
            dir.resolve("member" + id).toString(), "" + firstPort, dir.resolve("keys").toString()));
        command.addAll(List.of(last));
        logStarts[id] = (int) log(id).toFile().length();
        processes[id] = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile())).start();
    }

    /** Waits until a member's newest process has printed this line. It throws if the process ends first. */
    public void awaitLine(int id, String line) throws IOException, InterruptedException {
        while (output(id).lines().noneMatch(line::equals)) {
            if (processes[id].waitFor(50, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("member " + id + " has ended: " + output(id));
            }
        }
    }

    private String output(int id) throws IOException {
        final byte[] all = Files.readAllBytes(log(id));
        return new String(all, logStarts[id], all.length - logStarts[id], StandardCharsets.UTF_8);
    }

    private Path log(int id) {
        return dir.resolve("member" + id + ".log");
    }

    /** Sends SIGTERM, and waits for the end. */
    public void stop(int id) throws InterruptedException {
        processes[id].destroy();
        processes[id].waitFor();
    }

    /** Sends SIGKILL, and waits for the end. */
    public void kill(int id) {
        if (processes[id] != null) {
            processes[id].destroyForcibly().onExit().join();
        }
    }

    private void killAll() {
        for (int id = 0; id < processes.length; id++) {
            kill(id);
        }
        NodeBuffers.remove(firstPort, PORTS);
    }

    @Override
    public void close() throws IOException {
        final int[] ended = IntStream.range(0, processes.length).filter(id -> !processes[id].isAlive()).toArray();
        killAll();
        Runtime.getRuntime().removeShutdownHook(atExit);
        for (final int id : ended) {
            System.out.printf("member %d had ended with status %d:%n%s", id, processes[id].exitValue(),
                Files.readString(log(id)));
        }
    }
}
