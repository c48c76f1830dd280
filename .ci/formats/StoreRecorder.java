import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.kv.Backup;
import io.balsa.kv.KvNode;
import io.balsa.mmap.LogDump;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.internal.DirectoryArchive;

/**
 * Writes directories of the key/value store with the version on the class path. Three nodes in one JVM: some keys, a
 * log that rolls, a snapshot, a compacted log, a client's session, two leaders one after the other.
 * <pre>
 *   killed  DIR DURABILITY PORT   founds a group or lets it go on; it ends as by kill -9
 *   stopped DIR DURABILITY PORT   the same, but it is stopped
 *   backup  DIR DURABILITY PORT   saves the group to DIR.backup, and says in DIR.backup.txt what is in it
 *   pack    DIR FILE              packs what is there, with a dump of each log beside it
 * </pre>
 */
final class StoreRecorder {
    private static final int NODES = 3;
    private static final int SEGMENT = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path dir;
    private final Durability durability;
    private final int port;
    private final KvNode[] nodes = new KvNode[NODES];

    private StoreRecorder(Path dir, Durability durability, int port) {
        this.dir = dir;
        this.durability = durability;
        this.port = port;
    }

    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        final Path dir = Path.of(arguments[1]).toAbsolutePath();
        if (arguments[0].equals("pack")) {
            pack(dir, Path.of(arguments[2]));
            return;
        }
        final StoreRecorder recorder =
            new StoreRecorder(dir, Durability.valueOf(arguments[2]), Integer.parseInt(arguments[3]));
        switch (arguments[0]) {
            case "killed" -> recorder.write();
            case "stopped" -> {
                recorder.write();
                recorder.stop();
            }
            case "backup" -> recorder.save();
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        // as by kill -9: nothing is closed, no hook runs
        Runtime.getRuntime().halt(0);
    }

    private void write() throws IOException {
        if (Files.exists(dir)) {
            goOn();
        } else {
            found();
        }
    }

    private void stop() {
        for (final KvNode node : nodes) {
            node.close();
        }
    }

    private void found() throws IOException {
        for (int node = 0; node < NODES; node++) {
            start(node, true);
        }
        final int first = leader();
        try (Client client = new Client(port + first)) {
            for (int i = 0; i < 40; i++) {
                client.expect("+OK", "SET", "key:" + i, "value " + i);
            }
            for (int i = 0; i < 40; i += 5) {
                client.expect(":1", "DEL", "key:" + i);
            }
            client.expect("+OK", "SET", "empty", "");
            client.expect("+OK", "SET", "Grüße €", "naïve 日本");
            client.expect(":-7", "INCRBY", "counter", "-7");
            final String zeros = "\0".repeat(1 << 20);
            for (int i = 0; i < 20; i++) { // the log rolls
                client.expect("+OK", "SET", "zeros", zeros);
            }
            final String session = client.ask("BALSA.OPEN").substring(1);
            client.expect("+OK", "SET", "session", session);
            client.expect(":3", "BALSA.DO", session, "1", "0", "APPEND", "story", "one");
            client.expect(":6", "BALSA.DO", session, "2", "1", "APPEND", "story", "two");
            settle();
        }
        for (int node = 0; node < NODES; node++) {
            try (Client client = new Client(port + node)) {
                client.expect("+OK", "SAVE");
            }
        }
        nodes[first].close();
        nodes[first] = null;
        final int second = leader();
        try (Client client = new Client(port + second)) {
            client.expect("+OK", "SET", "after", "the snapshot");
            client.expect(":11", "BALSA.DO", session(client), "3", "1", "APPEND", "story", "three");
            start(first, false);
            client.expect(":1", "CAS", "after", "the snapshot", "the first leader");
            settle();
        }
    }

    private void goOn() throws IOException {
        for (int node = 0; node < NODES; node++) {
            start(node, false);
        }
        try (Client client = new Client(port + leader())) {
            client.expect(":15", "BALSA.DO", session(client), "4", "3", "APPEND", "story", "four");
            settle();
        }
    }

    private void save() throws IOException {
        for (int node = 0; node < NODES; node++) {
            start(node, false);
        }
        final String leader = nodes[leader()].respAddress();
        final Path file = Path.of(dir + ".backup");
        final Backup.Contents contents = Backup.save(file, List.of(leader), leader, TIMEOUT);
        Files.writeString(Path.of(file + ".txt"), contents.toString().replace(" " + file, "\n"));
    }

    private static String session(Client client) throws IOException {
        return client.ask("GET", "session").substring(1);
    }

    private void start(int node, boolean bootstrap) {
        final Map<Integer, String> members = new TreeMap<>();
        for (int member = 0; member < NODES; member++) {
            members.put(member, "127.0.0.1:" + (port + 100 + 2 * member));
        }
        final KvNode.Options options = KvNode.Options.of(node, members, port + node, dir.resolve("" + node));
        nodes[node] = KvNode.start(options.withBootstrap(bootstrap).withDurability(durability)
            .withDisk(new KvNode.DiskUse(0, 0, SEGMENT, options.disk().stallTimeout(), options.disk().logWriter(),
                options.disk().forcePause(), options.disk().batchInterval())));
    }

    private int leader() {
        final int[] found = {-1};
        await(() -> {
            for (int node = 0; node < NODES; node++) {
                if (nodes[node] != null && nodes[node].status().role() == Role.LEADER) {
                    found[0] = node;
                }
            }
            return found[0] >= 0;
        });
        return found[0];
    }

    /** Waits until all have applied and forced all: then nothing that was acknowledged can miss. */
    private void settle() {
        await(() -> {
            final long last = nodes[leader()].status().lastIndex();
            for (int node = 0; node < NODES; node++) {
                final String status = status(node);
                if (nodes[node].status().appliedIndex() < last || !status.contains("\"unforced\":0,")) {
                    return false;
                }
            }
            return true;
        });
    }

    private String status(int node) {
        try (Client client = new Client(port + node)) {
            return client.ask("BALSA.STATUS");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException("not within " + TIMEOUT);
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static void pack(Path dir, Path archive) throws IOException {
        for (int node = 0; Files.exists(dir.resolve("" + node)); node++) {
            final Path directory = dir.resolve("" + node);
            final List<String> lines = new ArrayList<>();
            LogDump.dump(directory, line -> lines.add(line.replace(directory + "/", "")));
            Files.write(dir.resolve(node + ".dump"), lines);
        }
        try (OutputStream out = Files.newOutputStream(archive)) {
            DirectoryArchive.pack(dir, out);
        }
    }

    /** Speaks RESP; shows a reply as its first byte and its text. */
    private static final class Client implements AutoCloseable {
        private final Socket socket;
        private final InputStream in;

        Client(int port) throws IOException {
            socket = new Socket("127.0.0.1", port);
            in = new BufferedInputStream(socket.getInputStream());
        }

        void expect(String reply, String... words) throws IOException {
            final String given = ask(words);
            if (!given.equals(reply)) {
                throw new IllegalStateException(words[0] + " " + words[1] + ": " + given);
            }
        }

        String ask(String... words) throws IOException {
            final StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
            for (final String word : words) {
                request.append('$').append(word.getBytes(StandardCharsets.UTF_8).length).append("\r\n").append(word)
                    .append("\r\n");
            }
            socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.UTF_8));
            final String line = line();
            if (line.charAt(0) != '$') {
                return line;
            }
            final String text = new String(in.readNBytes(Integer.parseInt(line.substring(1))), StandardCharsets.UTF_8);
            in.readNBytes(2);
            return "$" + text;
        }

        private String line() throws IOException {
            final StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\r'; next = in.read()) {
                line.append((char) next);
            }
            in.read();
            return line.toString();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
