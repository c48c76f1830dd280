package io.balsa.kv.store;

import static io.balsa.kv.data.StringValue.LONG_BYTES;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Arrays;
import java.util.stream.Stream;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.ValueType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A long string is hashed once, and members that hash it at each write find the same digests and memory. */
class LongStringTest {
    private static final byte[] KEY = bytes("k");
    private static final KvView TIMED = KvView.EMPTY.at(new Moment(1_000, 0));

    /** Overwrites the stored array behind the store's back, so that each byte that is hashed again shows. */
    @ParameterizedTest
    @ValueSource(strings = {"EXPIRE k 60", "EXPIRE k 60,PEXPIRE k 900", "EXPIRE k 60,PERSIST k", "GETEX k EX 60",
        "GETEX k EX 60,GETEX k PERSIST", "RENAME k other", "COPY k other", "DEL k", "SET k short"})
    void aCommandThatKeepsOrDropsALongStringHashesNoByteOfIt(String commands) {
        final byte[] overwritten = new byte[LONG_BYTES];
        final KvView before = TIMED.with(KEY, overwritten);
        Arrays.fill(overwritten, (byte) 1);
        final long digest = after(before, commands).digest();
        assertEquals(after(TIMED.with(KEY, new byte[LONG_BYTES]), commands).digest(), digest);
        assertNotEquals(before.digest(), digest);
    }

    @Test
    void aChangeHashesOnlyTheNewString() {
        final byte[] overwritten = new byte[LONG_BYTES];
        final KvView before = TIMED.with(KEY, overwritten);
        Arrays.fill(overwritten, (byte) 1);
        final KvView after = after(before, "APPEND k x,SETRANGE k 5 y");
        assertEquals(Item.of(StringValue.of(after.string(KEY)), after.revision(KEY), Keyspace.NEVER).digest(KEY),
            after.digest());
    }

    @ParameterizedTest
    @ValueSource(ints = {LONG_BYTES - 1, LONG_BYTES})
    void theLengthChangesNoRuleOfDigestsOrMemory(int length) {
        final byte[] value = new byte[length];
        final long pair = Digest.of(KEY, value);
        final long typed = Digest.of(pair, ValueType.STRING.id());
        final Item lasting = Item.of(StringValue.of(value), 7, Keyspace.NEVER);
        final Item expiring = Item.of(StringValue.of(value), 7, 9_000);
        assertEquals(pair, KvView.EMPTY.with(KEY, value).digest());
        assertEquals(Digest.of(typed, Digest.of(7, Keyspace.NEVER)), lasting.digest(KEY));
        assertEquals(Digest.of(typed, Digest.of(7, 9_000)), expiring.digest(KEY));
        assertEquals(HeapCost.HERE.pair(KEY, value) + Item.Plain.BYTES, lasting.heapBytes(KEY));
        assertEquals(Item.of(StringValue.of(new byte[0]), 7, 9_000).heapBytes(KEY) - HeapCost.HERE.array(0),
            expiring.heapBytes(KEY) - HeapCost.HERE.array(length));
    }

    @Test
    void aShortStringKeepsNoDigestAndNeedsNoWrapper() {
        final StringValue string = StringValue.of(new byte[LONG_BYTES - 1]);
        assertFalse(string.keepsDigest());
        assertInstanceOf(Item.Plain.class, Item.of(string, 7, Keyspace.NEVER));
    }

    private static KvView after(KvView view, String commands) {
        final Draft draft = Draft.scratch(view, 0);
        for (final String line : commands.split(",", -1)) {
            final KvReply reply = new Execution(draft).call(Stream.of(line.split(" ")).map(Commands::bytes).toList());
            assertFalse(reply instanceof KvReply.Failure, reply::toString);
        }
        return draft.view();
    }
}
