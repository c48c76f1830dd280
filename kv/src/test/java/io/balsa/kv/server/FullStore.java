package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.GreedyWords;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ValueType;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespWriter;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Commands;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.agrona.DirectBuffer;

/**
 * Fills a store with one value, and sends it every command of the table. It runs in a JVM of its own with a small heap,
 * which {@link FullStoreTest} starts. The state is put back after each command, since filling it again takes too long.
 * A second server stands for a follower; it shares the heap and the state of the first.
 */
final class FullStore {
    private static final String HUGE = "huge";
    /** A value whose replies are as long as a full store allows. */
    private static final String LARGE = "large";
    private static final int LARGE_SIZE = 6_000;
    private static final String FILLER = "filler";
    private static final int FILLER_BYTES = 400_000;
    /** More than the buffers of a socket take. */
    private static final int CLOGGING_BYTES = 5 << 20;
    private static final int LONG_REPLY_BYTES = 40_000;
    private static final int AT_ONCE = 2_000;
    private static final int LONG_ELEMENT_BYTES = 100_000;
    private static final int LONG_STRING_BYTES = 1_000_000;
    private static final int MANY_ARGUMENTS = 4_000;
    private static final int REPEATS = 3;
    private static final int READERS = 12;
    private static final int VERSIONS = 40;
    private static final int NAMED_CLIENTS = 60;
    private static final int NAME_BYTES = 4_000;
    private static final String REFUSED_FOR_THE_VALUE =
        "-(OOM|ERR .*(needs more than|would (hold|pass|take|be longer)|is not an? (integer|float|valid float))).*";
    /** Stands for the engine, which the cluster here lacks. */
    private static final int ENGINE_BYTES = 2 << 20;

    /** Says how a command is sent. */
    private enum Way {
        ALONE, IN_MULTI, IN_A_SCRIPT;

        List<List<String>> of(List<String> words, int times) {
            final List<List<String>> all = Collections.nCopies(times, words);
            return switch (this) {
                case ALONE -> all;
                case IN_MULTI -> Stream.of(List.of(List.of("MULTI")), all, List.of(List.of("EXEC")))
                    .flatMap(List::stream).toList();
                case IN_A_SCRIPT -> List.of(Stream.concat(Stream.of("EVAL",
                    "local r for i = 1, " + times + " do r = redis.pcall(unpack(ARGV)) end return r", "0"),
                    words.stream()).toList());
            };
        }
    }

    private final FakeCluster cluster = new FakeCluster(Sessions.Bounds.DEFAULT, List.of(HeapShare.ofThisJvm()));
    private final KvStateMachine machine = cluster.machines.getFirst();
    private final RespServer follower = start(1);
    private final RespServer server = start(0);
    private final VarHandle view = MethodHandles.privateLookupIn(KvStateMachine.class, MethodHandles.lookup())
        .findVarHandle(KvStateMachine.class, "view", KvView.class);
    private final VarHandle sessions = MethodHandles.privateLookupIn(KvStateMachine.class, MethodHandles.lookup())
        .findVarHandle(KvStateMachine.class, "sessions", Sessions.class);
    private final Client client = new Client(server.port(), false);
    private final GreedyWords greedy = new GreedyWords();
    /** The commands that have not yet succeeded in a store that is nearly full. */
    private final Set<String> unproven = new TreeSet<>(CommandTable.all().stream().map(CommandSpec::name).toList());
    /** The commands that have neither succeeded on the largest value nor been refused because of it. */
    private final Set<String> untouched = new TreeSet<>(unproven);
    private KvView full;
    private String lastReply = "";

    private FullStore() throws IOException, ReflectiveOperationException {
        cluster.tellTime(AtLevel2.START);
        cluster.level = Levels.newest();
        cluster.advertise(0, "127.0.0.1:" + server.port());
    }

    private RespServer start(int member) {
        return RespServer.start(RespServer.bind(new HostPort("127.0.0.1", 0)), cluster.member(member), machine,
            new RespServer.Settings(Poll.PATIENCE, 1_024, Runtime.getRuntime().maxMemory() / 8));
    }

    public static void main(String[] arguments) throws Exception {
        final List<byte[]> engine = Stream.generate(() -> new byte[ENGINE_BYTES >> 6]).limit(1 << 6).toList();
        try {
            final FullStore store = new FullStore();
            for (final ValueType type : arguments.length == 0 ? List.of(ValueType.values())
                : Stream.of(arguments).map(ValueType::valueOf).toList()) {
                store.prove(type, store.greedy.formsFor(type));
            }
            for (final ValueType type : ValueType.values()) {
                if (arguments.length == 0 && !store.untouched.isEmpty()) {
                    store.tryAllFormsOfTheUntouched(type);
                }
            }
            final long evicted = Long.parseLong(store.info("evicted_clients"));
            System.out.println(evicted + " clients gave way");
            System.out.println("never succeeded: " + store.unproven);
            System.out.println("never met the largest value: " + store.untouched);
            assertTrue(evicted > 0);
            assertTrue(arguments.length > 0 || (store.unproven.isEmpty() && store.untouched.isEmpty()));
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
            System.exit(1);
        } finally {
            Reference.reachabilityFence(engine);
        }
        System.exit(0);
    }

    private void prove(ValueType type, List<List<String>> forms) throws Exception {
        final int size = fill(type);
        System.out.println(type + " of " + size + ", " + machine.heapBytes() + " bytes");
        full = machine.view();
        final List<Client> stalled = new ArrayList<>();
        for (final List<String> form : forms) {
            for (final List<String> words : withOtherKeys(GreedyWords.on(form, HUGE, size))) {
                for (final Way way : Way.values()) {
                    run(way.of(words, 1));
                }
            }
            final List<String> words = GreedyWords.on(form, LARGE, LARGE_SIZE);
            final long bytes = run(List.of(words));
            if (bytes > LONG_REPLY_BYTES) {
                stalled.add(stall(words, Way.values()[stalled.size() % Way.values().length], bytes));
            }
        }
        closeAll(stalled);
        switch (type) {
            case HASH -> listChannelsAndClients();
            case STRING -> holdOldVersions();
            case ZSET -> readAtOnce(Way.IN_MULTI.of(List.of("ZRANGE", LARGE, "0", "-1", "WITHSCORES"), 2));
            default -> {
                // the other types have no load of their own
            }
        }
        assertEquals(":1", client.ask(List.of("DEL", FILLER)));
        full = machine.view();
        dropSessions();
        for (final List<String> form : forms) {
            for (final List<String> words : withOtherKeys(GreedyWords.on(form, HUGE, size))) {
                runOnTheLargest(words);
            }
            proveNearlyFull(type, form);
        }
        restoreLarge();
        if (type == ValueType.LIST) {
            removeAtBothEndsAsAnOlderEntry();
        }
        empty();
    }

    private void empty() throws IOException {
        full = null;
        assertEquals(":1", client.ask(List.of("DEL", HUGE)));
        assertEquals("+OK", client.ask(List.of("FLUSHALL")));
    }

    /** Adds the forms in which the first or the last mention of a key names another: many commands need two. */
    private static List<List<String>> withOtherKeys(List<String> words) {
        final List<List<String>> all = new ArrayList<>(List.of(words));
        if (words.indexOf(HUGE) != words.lastIndexOf(HUGE)) {
            all.add(replaced(words, words.indexOf(HUGE), "new"));
            all.add(replaced(words, words.lastIndexOf(HUGE), "new"));
            all.add(replaced(words, words.lastIndexOf(HUGE), LARGE));
        }
        return all;
    }

    private static List<String> replaced(List<String> words, int position, String word) {
        final List<String> other = new ArrayList<>(words);
        other.set(position, word);
        return other;
    }

    /** With a little room, the commands that grow get as far as the value too. */
    private void runOnTheLargest(List<String> words) throws Exception {
        run(List.of(words));
        System.out.println("  " + lastReply);
        if (!lastReply.startsWith("-") || lastReply.matches(REFUSED_FOR_THE_VALUE)) {
            untouched.remove(words.getFirst());
        }
        dropSessions();
    }

    /** Measured allocation picks the greediest form, so the verdict must not rest on that form alone. */
    private void tryAllFormsOfTheUntouched(ValueType type) throws Exception {
        final int size = fill(type);
        assertEquals(":1", client.ask(List.of("DEL", FILLER)));
        full = machine.view();
        dropSessions();
        for (final String name : List.copyOf(untouched)) {
            for (final List<String> form : greedy.formsOf(name)) {
                for (final List<String> words : withOtherKeys(GreedyWords.on(form, HUGE, size))) {
                    if (untouched.contains(name)) {
                        runOnTheLargest(words);
                    }
                }
            }
        }
        empty();
    }

    /** Their kept replies would take the room. */
    private void dropSessions() throws Exception {
        sessions.set(machine, sessions.get(new KvStateMachine()));
        putBack();
    }

    /** The forms of the table restore two items. */
    private void restoreLarge() throws Exception {
        final KvReply dump = full.read(Command.call(RandomWords.bytes(List.of("DUMP", LARGE))));
        final String payload = new String(((KvReply.Bulk) dump).value(), StandardCharsets.ISO_8859_1);
        for (final String name : List.of("RESTORE", "RESTORE-ASKING")) {
            runOnTheLargest(List.of(name, HUGE, "0", payload, "REPLACE"));
        }
        for (final Way way : Way.values()) {
            run(way.of(List.of("RESTORE", "new", "0", payload, "REPLACE"), REPEATS));
        }
    }

    /** These replies grow with what clients have told the node, and with no key. */
    private void listChannelsAndClients() throws Exception {
        final List<Client> clients = new ArrayList<>();
        for (int i = 0; i < NAMED_CLIENTS; i++) {
            clients.add(new Client(server.port(), false));
            assertEquals("+OK", clients.getLast().ask(List.of("CLIENT", "SETNAME", "n".repeat(NAME_BYTES))));
        }
        final Client subscriber = clients.getFirst();
        int channels = 0;
        while (!subscriber.ask(List.of("SUBSCRIBE", channels + "c".repeat(NAME_BYTES))).startsWith("-")) {
            channels++;
        }
        assertEquals("*" + channels, client.ask(List.of("PUBSUB", "CHANNELS")));
        for (final List<String> words : List.of(List.of("PUBSUB", "CHANNELS"), List.of("CLIENT", "LIST"))) {
            final long bytes = run(List.of(words));
            run(Way.IN_MULTI.of(words, REPEATS));
            run(Way.IN_A_SCRIPT.of(words, REPEATS));
            final List<List<String>> clogging = Collections.nCopies((int) (CLOGGING_BYTES / bytes) + 1, words);
            readAtOnce(clogging);
            final List<Client> stalled = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                stalled.add(stall(clogging));
            }
            assertFalse(client.ask(words).startsWith("-"));
            closeAll(stalled);
        }
        closeAll(clients);
    }

    private void closeAll(List<Client> clients) throws Exception {
        for (final Client one : clients) {
            one.socket.close();
        }
        Poll.await("the memory of the clients is free", () -> info("mem_clients_normal").equals("0"));
        putBack();
    }

    /** Here commands that grow are applied too: several in one entry, and with many arguments. */
    private void proveNearlyFull(ValueType type, List<String> form) throws Exception {
        final String name = form.getFirst();
        final List<String> words = GreedyWords.on(form, LARGE, LARGE_SIZE);
        run(Way.IN_MULTI.of(words, REPEATS));
        run(Way.IN_A_SCRIPT.of(words, REPEATS));
        if (CommandTable.find(name).takes(words.size() + MANY_ARGUMENTS)) {
            final List<String> many = new ArrayList<>(words);
            for (int i = 1; i <= MANY_ARGUMENTS; i++) {
                many.add((type == ValueType.STRING ? HUGE : "") + (100_000_000 + 7 * i));
            }
            run(List.of(many));
        }
        dropSessions();
        for (final List<String> other : greedy.formsOf(name)) {
            for (final String key : List.of(LARGE, "new")) {
                if (unproven.contains(name)) {
                    final List<String> small = GreedyWords.on(other, key, 2);
                    final int last = small.lastIndexOf(key);
                    run(List.of(small.indexOf(key) == last ? small : replaced(small, last, "other")));
                    unproven.removeIf(known -> !lastReply.startsWith("-") && known.equals(name));
                }
            }
        }
    }

    /**
     * Replies, the speculative state of scripts and a snapshot each keep versions of a string that the state has
     * replaced.
     */
    private void holdOldVersions() throws Exception {
        final List<List<String>> commands = new ArrayList<>();
        assertEquals(":1", client.ask(List.of("DEL", HUGE))); // room for the appends
        for (int i = 0; i < VERSIONS; i++) {
            commands.add(List.of("APPEND", FILLER, "x"));
            commands.add(List.of("GET", FILLER));
        }
        commands.addFirst(List.of("EVAL", "return 1", "0"));
        commands.add(commands.getFirst());
        final StateMachine.View snapshot = machine.freeze().orElseThrow();
        readAtOnce(commands);
        try {
            snapshot.writeTo(OutputStream.nullOutputStream());
        } catch (StorageException e) {
            System.out.println("the snapshot gave way");
        }
    }

    /** Clients at both servers send the same at once, and all read steadily. */
    private void readAtOnce(List<List<String>> commands) throws Exception {
        System.out.println(READERS + " clients send " + commands.subList(0, 2));
        final List<Client> readers = new ArrayList<>();
        final List<Callable<String>> reads = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            final Client reader = new Client((i % 2 == 0 ? server : follower).port(), false);
            readers.add(reader);
            reads.add(() -> {
                reader.send(commands);
                for (int reply = 1; reply < commands.size(); reply++) {
                    reader.read();
                }
                return reader.read();
            });
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (final Future<String> last : threads.invokeAll(reads)) {
                assertFalse(last.get().startsWith("-"), last.get());
            }
        }
        closeAll(readers);
    }

    private int fill(ValueType type) throws IOException {
        assertEquals("+OK", client.ask(List.of("SET", FILLER, "f".repeat(FILLER_BYTES))));
        for (int size = 0; size < LARGE_SIZE; size += AT_ONCE / 2) {
            assertFalse(client.ask(GreedyWords.filling(type, LARGE, size, AT_ONCE / 2)).startsWith("-"));
        }
        final String element = "e".repeat(LONG_ELEMENT_BYTES);
        for (final String key : List.of(LARGE, HUGE)) {
            assertFalse(client.ask(switch (type) {
                case STRING -> List.of("SET", key, key.equals(HUGE) ? "s".repeat(LONG_STRING_BYTES) : element);
                case LIST -> List.of("RPUSH", key, element);
                case SET -> List.of("SADD", key, element);
                case HASH -> List.of("HSET", key, GreedyWords.FREQUENT, element);
                case ZSET -> List.of("ZADD", key, "0", element);
                case STREAM -> List.of("XADD", key, key.equals(HUGE) ? "0-1" : (LARGE_SIZE + 1) + "-0", "f", element);
            }).startsWith("-"));
        }
        int size = 1; // the first element would replace the long one
        String reply = client.ask(GreedyWords.filling(type, HUGE, size, AT_ONCE));
        while (!reply.startsWith("-")) {
            size += AT_ONCE;
            reply = client.ask(GreedyWords.filling(type, HUGE, size, AT_ONCE));
        }
        AtLevel2.assertBegins("-OOM", reply);
        return size;
    }

    /** Returns the length of the replies. */
    private long run(List<List<String>> commands) throws Exception {
        System.out.println(commands.stream().map(words -> words.stream().limit(12)
            .map(word -> word.length() > NAME_BYTES ? word.length() + " bytes" : word).toList()).toList());
        final long before = client.bytes;
        client.send(commands);
        for (int i = 0; i < commands.size(); i++) {
            final String reply = client.read();
            assertFalse(reply.matches("-(UNKNOWN|UNAVAILABLE|OVERLOADED|.*internal error).*"), reply);
            lastReply = reply;
        }
        putBack();
        return client.bytes - before;
    }

    /** Returns a client that has asked for more than its socket takes, and reads nothing. */
    private Client stall(List<String> words, Way way, long replyBytes) throws Exception {
        System.out.println("stalls at " + way.of(words, 1));
        final List<List<String>> commands = new ArrayList<>();
        if (CommandTable.find(words.getFirst()).has(CommandSpec.Trait.WRITES)) {
            commands.addAll(Collections.nCopies(CLOGGING_BYTES / FILLER_BYTES, List.of("GET", FILLER)));
            commands.addAll(way.of(words, 1));
        } else {
            Collections.nCopies((int) (CLOGGING_BYTES / replyBytes) + 1, way.of(words, 1)).forEach(commands::addAll);
        }
        return stall(commands);
    }

    private Client stall(List<List<String>> commands) throws Exception {
        final Client reader = new Client(server.port(), true);
        reader.send(commands);
        assertTrue(reader.in.read() >= 0);
        putBack();
        return reader;
    }

    /** The entry has no bound on its memory, so only sharing keeps the node alive. */
    private void removeAtBothEndsAsAnOlderEntry() throws IOException {
        assertEquals(":1", client.ask(List.of("DEL", LARGE)));
        full = null;
        client.ask(List.of("LPUSH", HUGE, "twice"));
        client.ask(List.of("RPUSH", HUGE, "twice"));
        final long session = Long.parseLong(client.ask(List.of("BALSA.OPEN")).substring(1));
        cluster.awaitIdle();
        final DirectBuffer entry =
            Commands.execute(session, 1, 0, Command.call(RandomWords.bytes(List.of("LREM", HUGE, "0", "twice"))));
        assertEquals(new KvReply.Int(2), machine.apply(cluster.applied(), 1, entry, 0, entry.capacity()));
    }

    private void putBack() throws Exception {
        cluster.awaitIdle();
        view.setVolatile(machine, full);
        cluster.tellTime(AtLevel2.START, 0); // the machine counts its state anew
        cluster.level = Levels.newest();
    }

    private String info(String field) throws IOException {
        try (RespSocket asking = new RespSocket(server.port())) {
            return asking.ask("INFO").toString().lines().filter(line -> line.startsWith(field + ":")).findFirst()
                .orElseThrow().substring(field.length() + 1);
        }
    }

    /** Drops the replies as it reads them, since it shares the heap with the store. */
    private static final class Client {
        private static final int SMALL_BUFFER_BYTES = 512;

        final Socket socket = new Socket();
        final InputStream in;
        long bytes;

        Client(int port, boolean stalls) throws IOException {
            if (stalls) {
                socket.setReceiveBufferSize(SMALL_BUFFER_BYTES);
            }
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.setTcpNoDelay(true);
            in = stalls ? socket.getInputStream() : new BufferedInputStream(socket.getInputStream());
        }

        void send(List<List<String>> commands) throws IOException {
            final RespWriter writer = new RespWriter(socket.getOutputStream());
            for (final List<String> words : commands) {
                writer.strings(RandomWords.bytes(words));
            }
            writer.flush();
        }

        String ask(List<String> words) throws IOException {
            send(List.of(words));
            return read();
        }

        /** Returns the first line of a reply, or an error within it. */
        String read() throws IOException {
            String line = line();
            final int count = "$*".indexOf(line.charAt(0)) < 0 ? -1 : Integer.parseInt(line.substring(1));
            if (line.startsWith("$") && count >= 0) {
                in.skipNBytes(count + 2L);
                bytes += count;
            } else {
                for (int i = 0; i < count; i++) {
                    final String inner = read();
                    line = inner.startsWith("-") ? inner : line;
                }
            }
            return line;
        }

        private String line() throws IOException {
            final StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    throw new EOFException("the connection of a client that reads was closed");
                }
                line.append((char) next);
            }
            bytes += line.length();
            return line.substring(0, line.length() - 1);
        }
    }
}
