package io.balsa.kv.store;

import java.util.List;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.OpCode;

/** Estimates the memory that a command needs, before it is executed. */
public final class Footprint {
    /** What an argument may take beside its bytes as a key or as an element of a collection, generously. */
    private static final int ELEMENT_BYTES = 256;
    private static final int FLOAT_BYTES = 5 << 10;
    /** Up to this size a value stands for the reply about it; the reply about a larger one is measured. */
    private static final int SMALL_BYTES = 16 << 10;

    private Footprint() {
    }

    /** Returns about how long the reply to a command that only reads would be. */
    public static long replyBytes(KvView view, Command command) {
        long bytes = 0;
        if (command.op() == OpCode.GET || command.op() == OpCode.MGET) {
            for (final byte[] key : command.arguments()) {
                final byte[] value = view.string(key);
                bytes += value == null ? 0 : value.length;
            }
        } else if (command.isOfLevel2() && !command.runsAtLeader()) {
            for (final byte[] word : command.arguments()) {
                final Item item = view.item(word);
                bytes += item == null ? 0 : item.value().heapBytes();
            }
            return bytes <= SMALL_BYTES && !command.name().equals("KEYS") ? bytes : view.read(command).keptBytes();
        }
        return bytes;
    }

    /** Returns at least what {@link #growth} finds in any state, without a look at it. */
    public static long growthAtMost(Command command) {
        return growth(KvView.EMPTY, command) + (command.op() == OpCode.APPEND ? HeapCost.HERE.regionBytes() : 0);
    }

    /** Returns how many bytes more the state may take if this command were executed now; 0 where it would not grow. */
    public static long growth(KvView view, Command command) {
        final List<byte[]> arguments = command.arguments();
        return Math.max(0, switch (command.op()) {
            case GET, EXISTS, STRLEN, MGET, DEL, NULL_VAL -> 0;
            case SET, CASABSENT -> growth(view, command.key(), arguments.get(1).length);
            case CAS -> growth(view, command.key(), arguments.get(2).length);
            case INCRBY -> view.item(command.key()) != null ? 0 : growth(view, command.key(), Long.BYTES);
            case APPEND -> {
                final byte[] old = view.string(command.key());
                yield growth(view, command.key(), (old == null ? 0 : old.length) + arguments.get(1).length);
            }
            case MSET -> {
                long sum = 0;
                for (int i = 0; i < arguments.size(); i += 2) {
                    sum += growth(view, arguments.get(i), arguments.get(i + 1).length);
                }
                yield sum;
            }
            case CALL, TRANSACTION, EFFECTS -> command.needs(Needs.MEMORY) && !renewsLease(view, command)
                ? arguments.stream().mapToLong(Footprint::growthBy).sum() : 0;
        });
    }

    /** Only a key's first expiry takes memory, so a full store goes on renewing leases. */
    private static boolean renewsLease(KvView view, Command command) {
        final int at = command.name().equals(Needs.IF) ? Needs.IF_WORDS : 0;
        final String name = CommandTable.name(command.arguments().get(at));
        final boolean setsExpiry = name.contains("EXPIRE") || name.equals("GETEX");
        final Item item = setsExpiry ? view.item(command.arguments().get(at + 1)) : null;
        return item != null && item.expiresAt() != Keyspace.NEVER;
    }

    /** A key that expires is counted twice, and the sum of two short floats may have thousands of digits. */
    private static long growthBy(byte[] word) {
        return ELEMENT_BYTES + HeapCost.HERE.array(word.length) + Math.min(word.length, Limits.KEY_BYTES)
            + (CommandTable.name(word).endsWith("INCRBYFLOAT") ? FLOAT_BYTES : 0);
    }

    private static long growth(KvView view, byte[] key, int valueLength) {
        final Item old = view.map().get(key);
        return old == null ? HeapCost.HERE.pair(key.length, valueLength) + Item.Plain.BYTES
            : HeapCost.HERE.array(valueLength) - old.value().heapBytes();
    }
}
