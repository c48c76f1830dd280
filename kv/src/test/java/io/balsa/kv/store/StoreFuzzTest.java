package io.balsa.kv.store;

import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

import io.balsa.kv.Backup;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.AsUserEncoder;
import io.balsa.kv.wire.MessageHeaderEncoder;
import io.balsa.kv.wire.OpCode;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the store changed entries, snapshots and backups. Every state that it reaches must survive a snapshot. */
@Tag("fuzz")
class StoreFuzzTest {
    private static final User ANN = new User(1, "ann", true, true, true, Set.of(Right.WRITE),
        new Passwords(10, "ab".repeat(Passwords.SALT_BYTES), List.of("cd".repeat(Passwords.HASH_BYTES))));
    private static final byte[] OPEN = entry(CommandEncoder::open);
    private static final List<List<byte[]>> LOGS = List.of(
        List.of(OPEN, OPEN, execute(1, command(OpCode.MSET, "a", "1", "b", "x")), execute(2, Commands.incrby("b", 5)),
            execute(3, command(OpCode.MGET, "a", "c"))),
        List.of(OPEN, OPEN, execute(1, command(OpCode.CAS, "a", "1", "2")), execute(2, command(OpCode.GET, "a")),
            entry(encoder -> encoder.close(2))),
        List.of(change(0, ANN), entry(encoder -> {
            encoder.actFor(new Caller(1, 0));
            return encoder.open();
        }), change(1, user(2, "bob"))));

    private static User user(long id, String name) {
        return new User(id, name, false, false, false, Set.of(), Passwords.NONE);
    }

    private static byte[] change(long version, User user) {
        return entry(encoder -> encoder.change(new UsersChange(version, List.of(user), List.of("eve"))));
    }

    private static byte[] execute(long sequence, Command command) {
        return entry(encoder -> encoder.execute(1, sequence, 0, command));
    }

    private static byte[] entry(ToIntFunction<CommandEncoder> encoding) {
        final CommandEncoder encoder = new CommandEncoder();
        final byte[] bytes = new byte[encoding.applyAsInt(encoder)];
        encoder.buffer().getBytes(0, bytes);
        return bytes;
    }

    private static KvStateMachine after(List<byte[]> log) {
        final KvStateMachine machine = new KvStateMachine();
        for (int i = 0; i < log.size(); i++) {
            machine.apply(i + 1L, 1, new UnsafeBuffer(log.get(i)), 0, log.get(i).length);
        }
        return machine;
    }

    private static byte[] snapshotOf(KvStateMachine machine) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> machine.freeze().orElseThrow().writeTo(bytes));
        return bytes.toByteArray();
    }

    private static KvStateMachine restored(byte[] snapshot) throws IOException {
        final KvStateMachine machine = new KvStateMachine();
        machine.restore(new ByteArrayInputStream(snapshot));
        return machine;
    }

    private static boolean survivesASnapshot(KvStateMachine machine) {
        assertEquals(machine.stateHash(), assertDoesNotThrow(() -> restored(snapshotOf(machine))).stateHash());
        return true;
    }

    private static List<byte[]> snapshots() {
        return LOGS.stream().map(log -> snapshotOf(after(log))).toList();
    }

    @Test
    void entries() {
        Fuzzer.of("store-entries", input -> survivesASnapshot(after(Pieces.split(input))))
            .refusal(IllegalStateException.class, " this node")
            .refusal(IllegalArgumentException.class, "not a change of users").allocates(128 << 10, 512)
            .run(LOGS.stream().map(Pieces::join).toList(), 4_000);
    }

    @Test
    void states() {
        Fuzzer.of("store-snapshot", input -> survivesASnapshot(restored(input))).refusal(MalformedStateException.class)
            .allocates(256 << 10, 512).run(snapshots(), 4_000);
    }

    @Test
    void aBackupThatIsVerifiedCanBeRestored(@TempDir(factory = MemoryDir.class) Path dir) {
        Fuzzer.prepared("backup", input -> {
            final Path file = SnapshotCopy.write(dir.resolve("backup"), 1, new TreeSet<>(Set.of(1)),
                new Snapshot(9, 1, StateMachine.NO_HASH, 0, 0), out -> out.write(input)).file();
            return () -> {
                assertEquals(Backup.verify(file).keys(), restored(input).view().map().size());
                return true;
            };
        }).refusal(LogCorruptException.class).allocates(256 << 10, 512).run(snapshots(), 100);
    }

    @Test
    void aCommandEndsWithItsEntry() {
        final byte[] entry = execute(1, command(OpCode.SET, "k", "v"));
        assertThrows(IllegalStateException.class,
            () -> after(List.of(OPEN)).apply(2, 1, new UnsafeBuffer(entry), 0, entry.length - 1));
    }

    @Test
    void callersDoNotNest() {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 20]);
        for (int at = 0; at < buffer.capacity() / 2;) {
            at = new AsUserEncoder().wrapAndApplyHeader(buffer, at, new MessageHeaderEncoder()).limit();
        }
        assertThrows(IllegalStateException.class, () -> after(List.of(buffer.byteArray())));
    }

    @Test
    void aChangeThatLeavesUsersWhichNoSnapshotCanHoldDoesNothing() {
        final List<User> full = new ArrayList<>(List.of(User.DEFAULT));
        IntStream.range(1, Users.MAX_USERS).forEach(id -> full.add(user(id, "u" + id)));
        final Users users = new Users(Users.MAX_USERS, full);
        assertSame(users, users.after(new UsersChange(Users.MAX_USERS, List.of(users.blank("more")), List.of())));
        assertSame(users, users.after(new UsersChange(Users.MAX_USERS, List.of(user(1, "u2")), List.of())));
    }

    @Test
    void restoringTakesMemoryInProportion() throws Exception {
        Allocation.requireLinear(16_000, words -> restoring(command(OpCode.MSET,
            IntStream.range(0, words).mapToObj(Integer::toString).toArray(String[]::new))));
        Allocation.requireLinear(Limits.VALUE_BYTES, length -> restoring(command(OpCode.SET, "k", "v".repeat(length))));
    }

    private static Callable<KvStateMachine> restoring(Command command) {
        final KvStateMachine machine = after(List.of(OPEN, execute(1, command)));
        assertTrue(survivesASnapshot(machine));
        final byte[] snapshot = snapshotOf(machine);
        return () -> restored(snapshot);
    }
}
