package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;

/** Holds keys in a plain map at one moment: the model against which the store is checked. */
public final class PlainKeyspace implements Keyspace {
    private record Entry(Value value, long expiresAt) {
    }

    private TreeMap<byte[], Entry> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final Random random = new Random(1);
    private long now = 1_800_000_000_123L;
    /** How far the date is ahead of the time that lifetimes count. */
    private long ahead;
    /** Whether deadlines follow the date; they are kept negated then. */
    private boolean hasDates;
    private int changes;

    public PlainKeyspace copy() {
        return at(now);
    }

    /** Returns a copy at another time, without the keys that have expired by then. */
    public PlainKeyspace at(long millis) {
        return at(millis, ahead, hasDates);
    }

    /** As {@link #at(long)}, where lifetimes count a time that is so far behind the date. */
    public PlainKeyspace at(long date, long dateAhead) {
        return at(date, dateAhead, true);
    }

    private PlainKeyspace at(long date, long dateAhead, boolean withDates) {
        final PlainKeyspace copy = new PlainKeyspace();
        copy.now = date;
        copy.ahead = dateAhead;
        copy.hasDates = withDates;
        copy.entries.putAll(entries);
        copy.entries.values().removeIf(entry -> copy.dateOf(entry.expiresAt) <= date);
        return copy;
    }

    /** Executes words that blanks separate. */
    public KvReply run(String line) {
        return run(List.of(line.split(" ")));
    }

    public KvReply run(List<String> words) {
        final TreeMap<byte[], Entry> before = new TreeMap<>(entries);
        try {
            return CommandTable.find(words.getFirst()).body().run(this, Words.afterFirst(RandomWords.bytes(words)));
        } catch (CommandException refused) {
            entries = before;
            return refused.failure();
        }
    }

    /** Counts the changes that would have given a key a new revision. */
    int changes() {
        return changes;
    }

    /** Returns the keys with their contents and expiries. */
    public List<String> contents() {
        final List<String> contents = new ArrayList<>();
        entries.forEach((key, entry) -> {
            contents.add(new String(key, ISO_8859_1) + " " + entry.value.type() + " " + entry.expiresAt);
            entry.value.parts().forEach(part -> contents.add(new String(part, ISO_8859_1)));
        });
        return contents;
    }

    @Override
    public Value get(byte[] key) {
        return entries.containsKey(key) ? entries.get(key).value : null;
    }

    @Override
    public long expiresAt(byte[] key) {
        return entries.containsKey(key) ? entries.get(key).expiresAt : NEVER;
    }

    @Override
    public void put(byte[] key, Value value, long expiresAt) {
        changes++;
        entries.compute(key, (same, old) -> dateOf(expiresAt) <= now() ? null : new Entry(value, expiresAt));
    }

    @Override
    public boolean remove(byte[] key) {
        changes += entries.containsKey(key) ? 1 : 0;
        return entries.remove(key) != null;
    }

    @Override
    public void clear() {
        changes += entries.size();
        entries.clear();
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public Iterable<byte[]> keysFrom(byte[] first) {
        return entries.tailMap(first).keySet();
    }

    /** Tells only whether there is a revision. */
    @Override
    public long revision(byte[] key) {
        return entries.containsKey(key) ? 1 : 0;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long after(long millis) {
        return Math.max(0, Math.addExact(now - ahead, millis));
    }

    @Override
    public long on(long date) {
        return hasDates ? -Math.max(1, date) : date;
    }

    @Override
    public long dateOf(long expiry) {
        if (hasDates && expiry < 0) {
            return -expiry;
        }
        return expiry == NEVER ? NEVER : Math.min(expiry, NEVER - 1 - Math.max(0, ahead)) + ahead;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Work work() {
        return Work.unbounded();
    }

    @Override
    public void publish(byte[] channel, byte[] message) {
        // The model has no subscribers.
    }
}
