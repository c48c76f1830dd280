package exchange;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;

/** Runs the three members of the exchange as processes, on free ports. Each writes a log beside its directory. */
final class Members implements AutoCloseable {
    private static final int PORTS = 9;

    final int firstPort = FreePorts.neighbours(PORTS);
    private final Process[] processes = new Process[3];
    private final Thread atExit = new Thread(this::killAll);
    private final Path dir;

    Members(Path dir) throws IOException {
        this.dir = dir;
        Files.write(dir.resolve("keys"), List.of(admit("ann", "query,submit"), admit("bob", "query,submit"),
            admit("operator", "query,admin")));
        Files.setPosixFilePermissions(dir.resolve("keys"), PosixFilePermissions.fromString("rw-------"));
        Runtime.getRuntime().addShutdownHook(atExit);
        for (int id = 0; id < processes.length; id++) {
            start(id, "new");
        }
    }

    /** Writes a new key, and returns its line for the members' list. */
    private String admit(String name, String rights) {
        final ClientKey key = ClientKey.generate();
        key.write(key(name));
        return name + " " + key.text() + " " + rights;
    }

    Path key(String name) {
        return dir.resolve(name + ".key");
    }

    BalsaClient connect(String name) {
        return Trader.connect(firstPort, key(name));
    }

    void start(int id, String... last) throws IOException {
        final List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.matches("--(add|enable)-.*|-Dsun\\.misc\\..*")).forEach(command::add);
        command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
            Exchange.class.getName(), "" + id, dir.resolve("member" + id).toString(), "" + firstPort,
            dir.resolve("keys").toString()));
        command.addAll(List.of(last));
        processes[id] = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile())).start();
    }

    private Path log(int id) {
        return dir.resolve("member" + id + ".log");
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill(int id) {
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
