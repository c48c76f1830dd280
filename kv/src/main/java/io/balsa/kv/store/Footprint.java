package io.balsa.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.Keyspace;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.wire.OpCode;

/**
 * Estimates the memory that a command needs, before it is executed. A table holds a collection's elements, in a compact
 * layout, called packed, while they are few and short.
 *
 * <p>A CALL is a command of {@code CommandTable}, logged as its words. {@code Needs.MEMORY} marks a command that may
 * grow the state, and {@code Needs.EFFORT} one whose work or reply may grow with the state.
 */
public final class Footprint {
    /** The size of the named values above which a command ends its batch, and its reply is measured by a dry run. */
    public static final int SMALL_BYTES = 16 << 10;

    /** What an argument may take beside its bytes as a key or as an element of a collection, generously. */
    private static final int ELEMENT_BYTES = 256;
    /** The bytes that are reserved for the decimal text of a sum of floats. */
    private static final int FLOAT_BYTES = 5 << 10;
    /** Commands under way may add to a table too. Once they add an eighth, their own estimates cover its unpacking. */
    private static final int UNSEEN_SHARE = 8;
    /** The overhead of each part of a value, such as an element, once it is copied into a reply. */
    private static final long PART_BYTES = 40;
    private static final Set<String> DRAWS = Set.of("SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER");
    private static final Set<String> WALKS = Set.of("KEYS", "SCAN", "RANDOMKEY");

    private Footprint() {
    }

    /**
     * Tells whether a write answers with values, judged by its words. That holds for every transaction, for SET with
     * GET, and for a CALL whose name begins with GET, contains POP or ends in LMOVE.
     */
    public static boolean showsValues(Command write) {
        if (write.op() != OpCode.CALL) {
            return write.op() == OpCode.TRANSACTION;
        }
        final List<byte[]> words = write.arguments();
        final int first = Needs.afterConditions(words);
        final String name = CommandTable.name(words.get(first));
        for (int i = first + 3; name.equals("SET") && i < words.size(); i++) {
            if (CommandTable.name(words.get(i)).equals("GET")) {
                return true;
            }
        }
        return name.startsWith("GET") || name.contains("POP") || name.endsWith("LMOVE");
    }

    /**
     * Tells whether the reply to a logged command may be so long that {@code tryOut} has to measure it. The answer is
     * false unless the command has {@code Needs.EFFORT}, is a read or satisfies {@code showsValues}, and needs no run
     * at the leader. For such a command it is true if it may draw random elements, or the values that it names exceed
     * {@code SMALL_BYTES}. KEYS and SCAN count as naming the whole state.
     */
    public static boolean mayAnswerMuch(KvView view, Command command) {
        if (!command.needs(Needs.EFFORT) || command.runsAtLeader() || !(command.isRead() || showsValues(command))) {
            return false;
        }
        long bytes = 0;
        for (final byte[] word : command.arguments()) {
            bytes += unpackedBytes(view, word);
            final String name = word.length == "KEYS".length() ? CommandTable.name(word) : "";
            bytes += name.equals("KEYS") || name.equals("SCAN") ? view.heapBytes() : 0;
        }
        return bytes > SMALL_BYTES || mayDrawRandomly(command);
    }

    /**
     * Tells whether the named values do not bound the work of {@code command}, since it may draw random elements or go
     * through the keys. Any argument that spells the name of such a command counts, even a key.
     */
    public static boolean reachesBeyondItsKeys(Command command) {
        return command.arguments().stream().map(CommandTable::name)
            .anyMatch(name -> DRAWS.contains(name) || WALKS.contains(name));
    }

    /** Returns the most that a command of these {@code words} adds to the {@code unpackedBytes} of a value. */
    public static long addedBytes(List<byte[]> words) {
        long bytes = addsFloats(words.getFirst()) ? FLOAT_BYTES : 0;
        for (final byte[] word : words) {
            bytes += PART_BYTES + word.length;
        }
        return bytes;
    }

    /**
     * Returns the reply of a dry run of {@code command}, which asks {@code memory} for the bytes that it takes. The
     * reply is an error if {@code memory} refuses, or if the run exceeds {@code allowance} bytes or another limit of
     * {@code Work.ofTryOut}. A command that carries its own allowance is bounded by that instead.
     */
    public static KvReply tryOut(KvView view, Command command, long allowance, LongPredicate memory) {
        final Execution execution = new Execution(Draft.scratch(view, 0));
        execution.bound(Work.ofTryOut(allowance, memory));
        return execution.run(command);
    }

    /** Returns the bytes that the value of {@code key} takes once it is copied into a reply, or 0 if it has none. */
    public static long unpackedBytes(KvView view, byte[] key) {
        final Item item = view.item(key);
        return item == null ? 0 : unpackedBytes(item);
    }

    /**
     * Returns the heap bytes of the item's value plus {@code PART_BYTES} for each part, whether it is packed or not.
     */
    private static long unpackedBytes(Item item) {
        return item.value().heapBytes() + PART_BYTES * item.value().partCount();
    }

    /**
     * Tells whether {@code command} may draw random elements. They can repeat, so the value does not bound the reply.
     * Any argument that spells a name in {@code DRAWS} counts, even a key.
     */
    private static boolean mayDrawRandomly(Command command) {
        return command.arguments().stream().anyMatch(word -> DRAWS.contains(CommandTable.name(word)));
    }

    /** Returns an upper bound on {@link #growth} in any state, without reading the state. */
    public static long growthAtMost(Command command) {
        return growth(KvView.EMPTY, command) + (command.op() == OpCode.APPEND ? HeapCost.HERE.regionBytes() : 0);
    }

    /**
     * Returns how many bytes more the state may take if this command were executed now; 0 where it would not grow. A
     * CALL, TRANSACTION or EFFECTS is estimated from its arguments alone, and counts as 0 if it lacks
     * {@code Needs.MEMORY} or only renews an expiry. INCRBY of an existing key counts as 0.
     */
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
                // Only the last value of a repeated key stays, and the key's old value is freed once.
                final Set<byte[]> counted = new TreeSet<>(Arrays::compareUnsigned);
                long sum = 0;
                for (int i = arguments.size() - 2; i >= 0; i -= 2) {
                    if (counted.add(arguments.get(i))) {
                        sum += growth(view, arguments.get(i), arguments.get(i + 1).length);
                    }
                }
                yield sum;
            }
            case CALL, TRANSACTION, EFFECTS -> command.needs(Needs.MEMORY) && !onlyRenewsExpiry(view, command)
                ? arguments.stream().mapToLong(Footprint::growthBy).sum() : 0;
        });
    }

    /**
     * Estimates the bytes, beyond {@code growth}, that the command adds by unpacking the tables that it names. A table
     * counts if it may get too many elements, any argument is too long for packing, or the command adds floats. The
     * result is 0 for a command without {@code Needs.MEMORY}, and for one that only renews an expiry. Of a CALL, only
     * the two words after its name are taken as keys. Each table counts once.
     */
    public static long unpacking(KvView view, Command command) {
        if (!command.needs(Needs.MEMORY) || onlyRenewsExpiry(view, command)) {
            return 0;
        }
        final List<byte[]> words = command.arguments();
        final boolean addsLongOnes =
            words.stream().anyMatch(word -> word.length > ElementTable.PACKED_BYTES || addsFloats(word));
        final int name = command.op() == OpCode.CALL ? Needs.afterConditions(words) : 0;
        // A command that adds to a table has that key first or second.
        final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        keys.addAll(command.op() == OpCode.CALL ? words.subList(name + 1, Math.min(name + 3, words.size())) : words);
        long bytes = 0;
        for (final byte[] key : keys) {
            if (view.map().get(key) instanceof Item.Full item && item.value() instanceof TableValue value
                && (addsLongOnes || mayOutgrowPacking(value, words.size()))) {
                bytes += value.table().unpackingBytes();
            }
        }
        return bytes;
    }

    /**
     * Tells whether {@code added} more elements, and a margin for commands under way, exceed what a packed table holds.
     */
    private static boolean mayOutgrowPacking(TableValue value, int added) {
        final int most = value.table().mostPacked();
        return value.size() + added + most / UNSEEN_SHARE > most;
    }

    /** Tells whether the word ends in INCRBYFLOAT, as the names of the commands that store a sum of floats do. */
    private static boolean addsFloats(byte[] word) {
        return CommandTable.name(word).endsWith("INCRBYFLOAT");
    }

    /**
     * Tells whether {@code command} only changes an existing expiry. That takes no memory, so a full store allows it.
     * It looks behind one BALSA.IF prefix at most.
     */
    private static boolean onlyRenewsExpiry(KvView view, Command command) {
        final int at = command.name().equals(Needs.IF) ? Needs.IF_WORDS : 0;
        final CommandSpec spec = CommandTable.find(command.arguments().get(at));
        final boolean setsExpiry = spec != null && spec.has(CommandSpec.Trait.SETS_EXPIRY);
        final Item item = setsExpiry ? view.item(command.arguments().get(at + 1)) : null;
        return item != null && item.expiresAt() != Keyspace.NEVER;
    }

    /**
     * Returns an upper bound on the bytes that one argument adds. Up to the maximum key length its bytes count twice,
     * as those of a key that expires do. A word that satisfies {@code addsFloats} gets {@code FLOAT_BYTES} more, since
     * the sum of two short floats may have thousands of digits.
     */
    private static long growthBy(byte[] word) {
        return ELEMENT_BYTES + HeapCost.HERE.array(word.length) + Math.min(word.length, Limits.KEY_BYTES)
            + (addsFloats(word) ? FLOAT_BYTES : 0);
    }

    /**
     * Returns the bytes that a string of {@code valueLength} under {@code key} adds, which is negative if it replaces a
     * larger value.
     */
    private static long growth(KvView view, byte[] key, int valueLength) {
        final Item old = view.map().get(key);
        return old == null ? HeapCost.HERE.pair(key.length, valueLength) + Item.Plain.BYTES
            : HeapCost.HERE.array(valueLength) - old.value().heapBytes();
    }
}
