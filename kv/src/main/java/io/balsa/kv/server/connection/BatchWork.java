package io.balsa.kv.server.connection;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandSpec.Trait;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.Transaction;
import io.balsa.kv.wire.OpCode;

/**
 * Bounds the work that one batch puts into the log, where every other caller waits behind it. A command with
 * {@code Needs.EFFORT} is <i>cheap</i> if the values that it names are small, and stay so whatever the batch writes
 * before it. Only a cheap one may have further logged commands behind it. The class is not thread-safe.
 */
final class BatchWork {
    /** The most logged commands with {@code Needs.EFFORT} in a batch, since other clients may enlarge their values. */
    private static final int MAX_EFFORTS = 16;
    /** The total length of the strings that a batch may rewrite before it is full. */
    private static final long MAX_REWRITTEN_BYTES = 8L * Limits.VALUE_BYTES;

    /** The most bytes that the slots before {@code nextWrite} add, by key. */
    private final Map<byte[], Long> added = new TreeMap<>(Arrays::compareUnsigned);
    /** The lists from which those slots move items to other lists. */
    private final Set<byte[]> sources = new TreeSet<>(Arrays::compareUnsigned);
    /** Whether one of those slots may make a value of any size. */
    private boolean mayHaveGrown;
    /** The first slot whose growth is not noted. It advances only on demand, so that plain writes cost nothing. */
    private int nextWrite;
    /** The first slot that is not judged. */
    private int next;
    private int efforts;
    private long rewrittenBytes;
    private boolean isFull;

    /** Forgets the batch and its keys. */
    void clear() {
        added.clear();
        sources.clear();
        mayHaveGrown = false;
        nextWrite = 0;
        next = 0;
        efforts = 0;
        rewrittenBytes = 0;
        isFull = false;
    }

    /**
     * Tells whether only reads that bypass the log may follow the judged slots. A write would add to too much work, or
     * send a slow read through the log, to every member.
     */
    boolean isFull() {
        return isFull;
    }

    /**
     * Judges the slots that were added since the last call, as if all went through the log. A cheap slot is marked, and
     * its {@code expectedBytes} grow by the values that it may show. Returns the sum of that growth.
     */
    long judge(List<Slot> slots, KvView view) {
        long replyBytes = 0;
        for (; next < slots.size() && !isFull; next++) {
            final Slot slot = slots.get(next);
            final Command command = slot.call instanceof Call.Update(Command update) ? update
                : slot.call instanceof Call.Point(Command point) ? point : null;
            if (command != null && command.needs(Needs.EFFORT) && ++efforts < MAX_EFFORTS) {
                noteWrites(slots);
                slot.isCheap = isCheap(command, view);
                final long shown = slot.isCheap ? shownBytes(command, view) : 0;
                slot.expectedBytes += shown;
                replyBytes += shown;
            }
            if (command != null && (command.op() == OpCode.APPEND || command.needs(Needs.MEMORY))) {
                countRewrites(command, slots, view);
            }
            isFull = slot.barsWrites() || rewrittenBytes >= MAX_REWRITTEN_BYTES;
        }
        return replyBytes;
    }

    private boolean isCheap(Command command, KvView view) {
        if (mayHaveGrown || command.runsAtLeader() || Footprint.reachesBeyondItsKeys(command)) {
            return false;
        }
        long bytes = namedBytes(command.arguments(), view);
        for (final byte[] source : sources) {
            bytes += valueBytes(source, view);
        }
        return bytes <= Footprint.SMALL_BYTES;
    }

    /** Estimates the replies of those parts of a cheap command that {@code ExpectedReplies} cannot measure. */
    private long shownBytes(Command command, KvView view) {
        long bytes = 0;
        for (final List<byte[]> words : commandsOf(command)) {
            final Command part = Command.call(words);
            if (part.needs(Needs.EFFORT) && (part.isRead() || Footprint.showsValues(part))) {
                bytes += namedBytes(words, view);
            }
        }
        return bytes;
    }

    /** Sums the lengths of {@code words}, and the values of those that are keys. */
    private long namedBytes(List<byte[]> words, KvView view) {
        long bytes = 0;
        for (final byte[] word : words) {
            bytes += word.length + valueBytes(word, view);
        }
        return bytes;
    }

    private long valueBytes(byte[] key, KvView view) {
        return Footprint.unpackedBytes(view, key) + added.getOrDefault(key, 0L);
    }

    /** Counts the strings that {@code command} copies and hashes in full, however few bytes of them it changes. */
    private void countRewrites(Command command, List<Slot> slots, KvView view) {
        for (final List<byte[]> words : commandsOf(command)) {
            final String name = CommandTable.name(words.getFirst());
            if (name.equals("APPEND") || name.equals("SETRANGE")) {
                noteWrites(slots);
                final long unknownBytes = mayHaveGrown ? MAX_REWRITTEN_BYTES / MAX_EFFORTS : 0;
                rewrittenBytes += Math.max(unknownBytes, valueBytes(words.get(1), view));
            }
        }
    }

    /** Notes the growth by the slots up to {@code next} inclusive, since a transaction may enlarge its own values. */
    private void noteWrites(List<Slot> slots) {
        for (; nextWrite <= next; nextWrite++) {
            if (slots.get(nextWrite).call instanceof Call.Update(Command command) && !command.isRead()) {
                commandsOf(command).forEach(this::noteWrite);
            }
        }
    }

    private void noteWrite(List<byte[]> words) {
        final String name = CommandTable.name(words.getFirst());
        final CommandSpec spec = CommandTable.find(name); // null for a script
        if (name.equals("APPEND")) {
            added.merge(words.get(1), (long) words.get(2).length, Long::sum);
        } else if (name.equals("SETRANGE")) {
            final long offset = Decimal.isNumber(words.get(2)) ? Decimal.parse(words.get(2)) : 0;
            final long end = (long) Math.clamp(offset, 0, Limits.VALUE_BYTES) + words.get(3).length;
            added.merge(words.get(1), end, Math::max);
        } else if (spec == null || spec.has(Trait.AMPLIFIES) || name.startsWith("RENAME")) {
            mayHaveGrown = true;
        } else if (name.endsWith("LMOVE") || name.endsWith("RPOPLPUSH")) {
            sources.add(words.get(1));
        } else if (spec.has(Trait.GROWS)) {
            final long bytes = Footprint.addedBytes(words);
            spec.keys(words.subList(1, words.size())).forEach(key -> added.merge(key, bytes, Long::sum));
        }
    }

    /** Returns the words of each command that {@code command} runs, without their {@code BALSA.IF} prefixes. */
    private static List<List<byte[]>> commandsOf(Command command) {
        return command.op() == OpCode.TRANSACTION
            ? Transaction.of(command.arguments()).commands().stream().map(BatchWork::withoutConditions).toList()
            : List.of(withoutConditions(command.words()));
    }

    private static List<byte[]> withoutConditions(List<byte[]> words) {
        final int first = Needs.afterConditions(words);
        return first == 0 ? words : words.subList(first, words.size());
    }
}
