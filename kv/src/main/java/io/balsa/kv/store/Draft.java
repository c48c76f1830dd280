package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;

/** Collects the changes of one log entry on top of a view. No reader sees them until the state machine takes them. */
sealed class Draft implements Keyspace permits TracedDraft {
    /** Tells the state machine what it has to follow up when it takes the draft. */
    sealed interface Event {}

    /** A key has another item. It holds no value: a long transaction would keep all it has replaced alive. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Replaced(byte[] key, Change change, long freedBytes) implements Event {
    }

    /** Says what became of a key; an EDITED collection shares most of its memory with the one before. */
    enum Change {
        CREATED, EDITED, OVERWRITTEN, REMOVED
    }

    record Cleared() implements Event {
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Published(byte[] channel, byte[] message) implements Event {
    }

    /** Names a point to which the draft can go back. */
    record Mark(KvView view, int events) {
    }

    private final long revision;
    private final long seed;
    private final List<Event> events = new ArrayList<>(0);
    private KvView view;
    private RandomGenerator random;
    private long elementsSeen;
    private long stringBytes;

    /** Begins the draft of the entry at {@code index}. */
    Draft(KvView view, long index, long seed) {
        this.view = view;
        this.revision = view.knowsTime() ? index : Item.FIRST_REVISION;
        this.seed = seed;
    }

    /** Begins a draft that is never taken. */
    static Draft aside(KvView view, long seed) {
        return new Draft(view, view.revision() + 1, seed);
    }

    final KvView view() {
        return view;
    }

    final List<Event> events() {
        return events;
    }

    /** Counts the keys that were walked and the elements of the values that were handed out. */
    final long elementsSeen() {
        return elementsSeen;
    }

    /** Counts the bytes of the strings that were set. The view below keeps the old ones alive meanwhile. */
    final long stringBytes() {
        return stringBytes;
    }

    final Mark mark() {
        return new Mark(view, events.size());
    }

    final void goBackTo(Mark mark) {
        view = mark.view;
        events.subList(mark.events, events.size()).clear();
    }

    /** Removes keys that have expired, the earliest first. */
    final void removeExpired(int most) {
        final long written = view.written();
        for (int i = 0; i < most && !view.expiries().isEmpty() && view.expiries().first().at() <= view.now(); i++) {
            replace(view.expiries().first().key(), null);
        }
        view = view.writtenAt(written);
    }

    /** Looks a key up. Every question about one key comes through here. */
    Item item(byte[] key) {
        return view.item(key);
    }

    private void replace(byte[] key, Item item) {
        final Item old = view.map().get(key);
        final long bytesBefore = view.heapBytes();
        view = view.replace(key, old, item, revision);
        events.add(new Replaced(key, change(old, item), Math.max(0, bytesBefore - view.heapBytes())));
    }

    private Change change(Item old, Item item) {
        if (item == null) {
            return Change.REMOVED;
        }
        if (old == null || old.expiresAt() <= view.now()) {
            return Change.CREATED;
        }
        final ValueType type = item.value().type();
        return type != ValueType.STRING && type == old.value().type() ? Change.EDITED : Change.OVERWRITTEN;
    }

    @Override
    public final Value get(byte[] key) {
        final Item item = item(key);
        final Value value = item == null ? null : item.value();
        elementsSeen += value == null ? 0 : value.partCount();
        return value;
    }

    @Override
    public final long expiresAt(byte[] key) {
        final Item item = item(key);
        return item == null ? NEVER : item.expiresAt();
    }

    @Override
    public final void put(byte[] key, Value value, long expiresAt) {
        Needs.checkKey(key);
        stringBytes += value instanceof StringValue string ? string.bytes().length : 0;
        if (expiresAt <= view.now()) {
            remove(key);
        } else {
            replace(key, Item.of(value, revision, expiresAt));
        }
    }

    @Override
    public final boolean remove(byte[] key) {
        final boolean isThere = item(key) != null;
        if (isThere) {
            replace(key, null);
        }
        return isThere;
    }

    @Override
    public final void clear() {
        view = view.cleared(revision);
        events.add(new Cleared());
    }

    @Override
    public int size() {
        return view.map().size();
    }

    @Override
    public Iterable<byte[]> keysFrom(byte[] first) {
        final KvView walked = view;
        return () -> walked.map().tailMap(first, true).entrySet().stream().peek(pair -> pass(pair.getKey()))
            .filter(pair -> pair.getValue().expiresAt() > walked.now()).map(Map.Entry::getKey).iterator();
    }

    /** Notes that a walk has come to a key. */
    void pass(byte[] key) {
        elementsSeen++;
    }

    @Override
    public long revision(byte[] key) {
        final Item item = item(key);
        return item == null ? 0 : item.revision();
    }

    @Override
    public long now() {
        return view.now();
    }

    @Override
    public final long after(long millis) {
        return Math.addExact(view.now(), millis);
    }

    @Override
    public final RandomGenerator random() {
        if (random == null) {
            random = new Random(Digest.of(seed, 0)); // the one generator whose algorithm the JDK has fixed
        }
        return random;
    }

    @Override
    public final void publish(byte[] channel, byte[] message) {
        events.add(new Published(channel, message));
    }
}
