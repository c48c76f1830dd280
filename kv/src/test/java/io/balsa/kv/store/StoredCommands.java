package io.balsa.kv.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.wire.OpCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Commands of every kind, what a store answers them, and what it holds then, as lines of text. */
final class StoredCommands {
    private static final HexFormat HEX = HexFormat.of();
    private static final int RANDOM_COMMANDS = 20_000;
    private static final int SESSIONS = 4;

    private final CommandEncoder encoder = new CommandEncoder();
    private final KvStateMachine machine = new KvStateMachine();
    private final List<String> lines = new ArrayList<>();
    private long index;

    private StoredCommands() {
    }

    /** Command, reply and digest of the state in a line each; then the snapshot, and a digest after many commands. */
    static List<String> written() throws IOException {
        final StoredCommands store = new StoredCommands();
        store.eachOperation();
        store.line("snapshot " + HEX.formatHex(snapshot(store.machine)));
        store.line("random " + Long.toHexString(afterRandomCommands()));
        return store.lines;
    }

    static byte[] snapshot(KvStateMachine machine) throws IOException {
        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(snapshot);
        return snapshot.toByteArray();
    }

    private void eachOperation() {
        log("OPEN", encoder.open());
        log("OPEN", encoder.open());
        log("CLOSE", encoder.close(2));
        log("CLOSE", encoder.close(2));
        execute(1, 0, 0, OpCode.SET, "key", "value");
        execute(2, 1, 0, OpCode.MSET, "a", "1", "b", "", "Grüße €", "naïve 日本");
        execute(3, 2, 0, OpCode.GET, "key");
        execute(4, 2, 0, OpCode.EXISTS, "key", "b", "missing");
        execute(5, 2, 0, OpCode.STRLEN, "Grüße €");
        execute(6, 2, 0, OpCode.MGET, "a", "missing", "b");
        execute(7, 2, 0, OpCode.APPEND, "key", ", and more");
        execute(8, 2, 0, OpCode.DEL, "b", "missing");
        execute(9, 2, 0, OpCode.CAS, "a", "1", "2");
        execute(10, 2, 0, OpCode.CAS, "a", "1", "3");
        execute(11, 2, 0, OpCode.CASABSENT, "c", "new");
        execute(12, 2, -77, OpCode.INCRBY, "a");
        execute(13, 2, 1, OpCode.INCRBY, "key");
        execute(14, 2, 0, OpCode.GET, "missing");
        execute(14, 2, 0, OpCode.SET, "key", "a kept reply, not executed again");
        execute(2, 2, 0, OpCode.SET, "key", "no reply is kept");
        execute(16, 2, 0, OpCode.SET, "key", "not the next number");
    }

    private void execute(long sequence, long acknowledged, long number, OpCode op, String... arguments) {
        final List<byte[]> bytes =
            Stream.of(arguments).map(argument -> argument.getBytes(StandardCharsets.UTF_8)).toList();
        log(op.name(), encoder.execute(1, sequence, acknowledged, new Command(op, bytes, number)));
    }

    private void log(String name, int length) {
        final byte[] command = new byte[length];
        encoder.buffer().getBytes(0, command);
        line(name + " " + HEX.formatHex(command) + " " + applied(machine, ++index, command));
    }

    /** The reply in one word, and the digest of the state after it. */
    static String applied(KvStateMachine machine, long index, byte[] command) {
        final DirectBuffer buffer = new UnsafeBuffer(command);
        final KvReply reply = machine.apply(index, 1, buffer, 0, command.length);
        return text(reply).replace(' ', '_') + " " + Long.toHexString(machine.stateHash());
    }

    private static String text(KvReply reply) {
        return switch (reply) {
            case KvReply.Ok ok -> "+OK";
            case KvReply.Text text -> "+" + text.text();
            case KvReply.Int number -> ":" + number.value();
            case KvReply.Bulk bulk -> "$" + text(bulk.value());
            case KvReply.Real real -> "," + real.text();
            case KvReply.Many many ->
                many.shape() + many.items().stream().map(StoredCommands::text).toList().toString();
            case KvReply.Values values -> "*" + values.values().stream().map(StoredCommands::text).toList();
            case KvReply.Failure failure -> "-" + failure.code() + " " + failure.message();
        };
    }

    private static String text(byte[] value) {
        return value == null ? "absent" : "'" + new String(value, StandardCharsets.UTF_8) + "'";
    }

    /** A member whose digest differs from that of the others stops: what is answered counts as well. */
    private static long afterRandomCommands() {
        final StoredCommands store = new StoredCommands();
        final SplittableRandom random = new SplittableRandom(7);
        final long[] sequences = new long[SESSIONS + 1];
        for (int client = 1; client <= SESSIONS; client++) {
            store.apply(store.encoder.open());
        }
        for (int i = 0; i < RANDOM_COMMANDS; i++) {
            final int client = 1 + random.nextInt(SESSIONS);
            final long sequence = Math.max(1, sequences[client] + random.nextInt(-1, 3));
            if (sequence == sequences[client] + 1) {
                sequences[client] = sequence;
            }
            store.apply(store.encoder.execute(client, sequence, Math.max(0, sequence - random.nextInt(1, 9)),
                command(random)));
        }
        return store.machine.stateHash();
    }

    private void apply(int length) {
        machine.apply(++index, 1, encoder.buffer(), 0, length);
    }

    private static Command command(SplittableRandom random) {
        final byte[] key = {(byte) ('a' + random.nextInt(10))};
        final byte[] value = Long.toString(random.nextLong() >> random.nextInt(64)).getBytes(StandardCharsets.UTF_8);
        final byte[] other = {(byte) ('a' + random.nextInt(10)), 0};
        return switch (random.nextInt(12)) {
            case 0 -> new Command(OpCode.GET, List.of(key), 0);
            case 1 -> new Command(OpCode.EXISTS, List.of(key, other), 0);
            case 2 -> new Command(OpCode.STRLEN, List.of(key), 0);
            case 3 -> new Command(OpCode.MGET, List.of(key, other), 0);
            case 4 -> new Command(OpCode.APPEND, List.of(key, value), 0);
            case 5 -> new Command(OpCode.DEL, List.of(key, other), 0);
            case 6 -> new Command(OpCode.CAS, List.of(key, value, other), 0);
            case 7 -> new Command(OpCode.CASABSENT, List.of(other, value), 0);
            case 8, 9 -> new Command(OpCode.INCRBY, List.of(key), random.nextLong());
            case 10 -> new Command(OpCode.MSET, List.of(key, value, other, key), 0);
            default -> new Command(OpCode.SET, List.of(key, value), 0);
        };
    }

    private void line(String text) {
        lines.add(text);
    }
}
