package bank;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;

/** Runs three members of a bank as processes with 256 MiB of heap. */
final class Members implements AutoCloseable {
    static final int COUNT = 3;

    private final Path dir;
    private final List<String> settings;
    private final int firstPort = FreePorts.neighbours(2 * COUNT);
    private final Process[] processes = new Process[COUNT];

    Members(Path dir, String... settings) {
        this.dir = dir;
        this.settings = List.of(settings);
    }

    /** Founds the group, and waits until each member answers. */
    void found() throws IOException {
        for (int id = 0; id < COUNT; id++) {
            start(id, "-Dbank.new=true");
        }
        for (int id = 0; id < COUNT; id++) {
            ask(id, "balance 0");
        }
    }

    void start(int id, String... options) throws IOException {
        // A killed process leaves its copy of RocksDB's native library in the temporary directory.
        final List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx256m",
            "-Djava.io.tmpdir=" + dir, "-cp", System.getProperty("java.class.path")));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.startsWith("--") || flag.startsWith("-Dsun.")).forEach(command::add);
        command.addAll(settings);
        command.addAll(List.of(options));
        command.addAll(List.of(Bank.class.getName(), String.valueOf(id), dirOf(id).toString()));
        for (int member = 0; member < COUNT; member++) {
            command.add("127.0.0.1:" + (firstPort + 2 * member));
        }
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove("JDK_JAVA_OPTIONS"); // a build's options would change the figures
        processes[id] = builder.redirectError(ProcessBuilder.Redirect.appendTo(logOf(id).toFile())).start();
    }

    Path dirOf(int id) {
        return dir.resolve("member-" + id);
    }

    private Path logOf(int id) {
        return dir.resolve("member-" + id + ".log");
    }

    /** Sends SIGKILL. */
    void kill(int id) {
        processes[id].destroyForcibly().onExit().join();
    }

    /** Waits until the member has ended by itself, and returns all that it has logged. */
    String awaitEnd(int id) throws IOException {
        processes[id].onExit().orTimeout(2, TimeUnit.MINUTES).join();
        return Files.readString(logOf(id));
    }

    void send(int id, String request) throws IOException {
        processes[id].outputWriter().write(request + "\n");
        processes[id].outputWriter().flush();
    }

    long receive(int id) throws IOException {
        final String answer = processes[id].inputReader().readLine();
        if (answer == null || !answer.matches("-?\\d+")) {
            throw new AssertionError("member " + id + " answers " + answer + "\n" + Files.readString(logOf(id)));
        }
        return Long.parseLong(answer);
    }

    long ask(int id, String request) throws IOException {
        send(id, request);
        return receive(id);
    }

    /** Ends the members' input, upon which they must stop in good order. */
    void stop() throws IOException {
        for (int id = 0; id < COUNT; id++) {
            processes[id].getOutputStream().close();
            final String log = awaitEnd(id);
            assertTrue(processes[id].exitValue() == 0, log);
        }
    }

    @Override
    public void close() {
        for (int id = 0; id < COUNT; id++) {
            if (processes[id] != null) {
                kill(id);
            }
        }
        NodeBuffers.remove(firstPort, 2 * COUNT);
    }
}
