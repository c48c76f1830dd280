package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.balsa.kv.wire.OpCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Holds recorded entries and a snapshot with users, which every later version must read and digest alike. */
class StoredUsersTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String SALT = "11".repeat(16);
    private static final String HASH = "23".repeat(32);
    private static final String SHOP = "01" + "0473686f70" + "2b" + "c0cf24" + "10" + SALT + "0120" + HASH;
    private static final String AS_SHOP = "10000400be020100" + "0100000000000000" + "2323232323232323";
    private static final List<String> ENTRIES = List.of(
        "00000500be020100" + "40000000" + "0001" + SHOP + "00",
        AS_SHOP + "00000100be020100",
        AS_SHOP + "21000300be020100" + "0200000000000000" + "0100000000000000" + "00".repeat(16) + "05" + "00000200"
            + "010000006b" + "0100000076");
    private static final String SNAPSHOT = "424b5602" + "0102" + "000764656661756c743f000000" + SHOP
        + "01" + "0201010101" + "01" + "016b0176";
    private static final long STATE_HASH = 5_212_229_935_768_607_053L;

    @Test
    void commandsAreWrittenAsRecorded() {
        final CommandEncoder encoder = new CommandEncoder();
        final User shop = new User(1, "shop", true, false, true, Set.of(Right.READ, Right.WRITE),
            new Passwords(600_000, SALT, List.of(HASH)));
        encoder.actFor(new Caller(1, Passwords.tag(HASH)));
        assertEquals(ENTRIES, List.of(hex(encoder, encoder.change(new UsersChange(0, List.of(shop), List.of()))),
            hex(encoder, encoder.open()), hex(encoder,
                encoder.execute(2, 1, 0, new Command(OpCode.SET, List.of(new byte[] {'k'}, new byte[] {'v'}))))));
    }

    @Test
    void theLogAndTheSnapshotGiveTheRecordedState() throws IOException {
        final KvStateMachine applied = new KvStateMachine();
        for (int i = 0; i < ENTRIES.size(); i++) {
            final byte[] entry = HEX.parseHex("ffffff" + ENTRIES.get(i));
            applied.apply(i + 1L, 1, new UnsafeBuffer(entry), 3, entry.length - 3);
        }
        for (final KvStateMachine machine : List.of(applied, restored(HEX.parseHex(SNAPSHOT)))) {
            final ByteArrayOutputStream written = new ByteArrayOutputStream();
            machine.freeze().orElseThrow().writeTo(written);
            assertEquals(SNAPSHOT, HEX.formatHex(written.toByteArray()));
            assertEquals(STATE_HASH, machine.stateHash());
        }
    }

    @Test
    void everyCutIsRefusedAndEveryBitIsRefusedOrChangesTheDigest() throws IOException {
        final byte[] sound = HEX.parseHex(SNAPSHOT);
        for (int bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            final int at = bit / Byte.SIZE;
            assertThrows(MalformedStateException.class, () -> restored(Arrays.copyOf(sound, at)));
            final byte[] damaged = sound.clone();
            damaged[at] ^= (byte) (1 << (bit % Byte.SIZE));
            try {
                assertNotEquals(restored(sound).stateHash(), restored(damaged).stateHash(), "bit " + bit);
            } catch (MalformedStateException refused) {
                assertEquals(1, refused.getMessage().lines().count());
            }
        }
    }

    @Test
    void aLateCopyOfAChangeDoesNothing() {
        final UsersChange adding = new UsersChange(0, List.of(Users.INITIAL.blank("shop")), List.of());
        final Users deleted = Users.INITIAL.after(adding).after(new UsersChange(1, List.of(), List.of("shop")));
        assertEquals(Optional.empty(), deleted.after(adding).named("shop"));
    }

    private static KvStateMachine restored(byte[] snapshot) throws IOException {
        final KvStateMachine machine = new KvStateMachine();
        machine.restore(new ByteArrayInputStream(snapshot));
        return machine;
    }

    private static String hex(CommandEncoder encoder, int length) {
        return HEX.formatHex(encoder.buffer().byteArray(), 0, length);
    }
}
