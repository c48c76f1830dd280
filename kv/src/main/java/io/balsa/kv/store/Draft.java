package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;
import org.agrona.collections.LongHashSet;

/**
 * Collects the changes of one log entry on top of a view. No reader sees them until the state machine publishes the
 * draft.
 */
sealed class Draft implements Keyspace permits TracedDraft {
    /** Describes a change that the state machine has to act on when it publishes the draft. */
    sealed interface Event {}

    /**
     * Records that a key changed. It holds no value, or a long transaction would keep all old values alive.
     * {@code freedBytes} is the amount by which the heap size of the view fell, or 0 if it grew.
     */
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

    /** Captures the view and the number of events, for {@link Draft#rollBackTo}. */
    record Savepoint(KvView view, int events) {
    }

    /** The first changes of an entry, up to this number, are not charged for the tree nodes that they copy. */
    private static final int FREE_KEYS = 16;
    /** The heap size of a tree node of the keys or the expiries, and also of an event. */
    private static final long NODE_BYTES = 40;

    private final long revision;
    private final long seed;
    private final List<Event> events = new ArrayList<>(0);
    private KvView view;
    private RandomGenerator random;
    /** The expiries that {@link #after} gave out; null while they are not noted. */
    private LongHashSet lifetimes;
    /** The meter of steps and memory; null until it is set or first needed. */
    private Work work;
    private long elementsSeen;
    private long stringBytes;

    /**
     * Begins the draft of the entry at {@code index}. That index is the revision of its changes. While the view has no
     * time, they get {@code FIRST_REVISION}.
     *
     * @param seed seeds {@code random()}, and must be the same on every member if the draft is published
     */
    Draft(KvView view, long index, long seed) {
        this.view = view;
        this.revision = view.knowsTime() ? index : Item.FIRST_REVISION;
        this.seed = seed;
    }

    /**
     * Returns a scratch draft, for a read or a dry run, which is never published. Its index is the view's revision plus
     * 1.
     */
    static Draft scratch(KvView view, long seed) {
        return new Draft(view, view.revision() + 1, seed);
    }

    final KvView view() {
        return view;
    }

    final List<Event> events() {
        return events;
    }

    /**
     * Returns the number of keys scanned plus the elements of the values read, from which a command's steps are
     * estimated where they are not counted.
     */
    final long elementsSeen() {
        return elementsSeen;
    }

    /** Returns the total bytes of the strings that were set. The base view still keeps the old strings alive. */
    final long stringBytes() {
        return stringBytes;
    }

    final Savepoint savepoint() {
        return new Savepoint(view, events.size());
    }

    /**
     * Restores the view and drops the later events. The charged work, {@code elementsSeen} and {@code stringBytes}
     * stay.
     */
    final void rollBackTo(Savepoint savepoint) {
        view = savepoint.view;
        events.subList(savepoint.events, events.size()).clear();
    }

    /**
     * Removes keys that have expired, the earliest first. It stops after {@code maxKeys}, and leaves the view's
     * {@code written} revision unchanged.
     */
    final void removeExpired(int maxKeys) {
        final long written = view.written();
        for (int i = 0; i < maxKeys; i++) {
            final KvView.Expiry next = view.nextExpiry();
            if (next == null || !view.moment().isDue(next.at())) {
                break;
            }
            replace(next.key(), null);
        }
        view = view.writtenAt(written);
    }

    /** Starts recording the TTLs that commands set, for {@link #lengthenLifetimes}. */
    final void noteLifetimes() {
        lifetimes = new LongHashSet();
    }

    /**
     * Postpones by {@code millis} the expiry of each key whose TTL was set since {@link #noteLifetimes}. Such keys are
     * recognised by their expiry, so any changed key with an equal expiry is postponed too. The caller must have called
     * {@code noteLifetimes}.
     */
    final void lengthenLifetimes(long millis) {
        final Set<byte[]> lengthened = new TreeSet<>(Arrays::compareUnsigned);
        for (final Event event : events) {
            if (event instanceof Replaced replaced) {
                final Item item = view.map().get(replaced.key());
                if (item != null && lifetimes.contains(item.expiresAt()) && lengthened.add(replaced.key())) {
                    view = view.replace(replaced.key(), item,
                        Item.of(item.value(), revision, Moment.shifted(item.expiresAt(), millis)), revision);
                }
            }
        }
    }

    /**
     * Returns the item of {@code key}, or null if it is absent or expired. Every read of one key comes through here.
     */
    Item item(byte[] key) {
        return view.item(key);
    }

    /**
     * Sets {@code key} to {@code item}, or removes it if {@code item} is null. Records the event, and charges the
     * copying.
     */
    private void replace(byte[] key, Item item) {
        final Item old = view.map().get(key);
        final long bytesBefore = view.heapBytes();
        view = view.replace(key, old, item, revision);
        final Change change = change(old, item);
        events.add(new Replaced(key, change, Math.max(0, bytesBefore - view.heapBytes())));
        if (events.size() > FREE_KEYS && (old == null || old.revision() != revision)) {
            final boolean expires =
                (old != null && old.expiresAt() != NEVER) || (item != null && item.expiresAt() != NEVER);
            final int nodes = newNodes(view.map().size()) + (expires ? newNodes(view.expiries().size()) : 0);
            work().keep(NODE_BYTES * (1 + nodes));
        }
        if (change == Change.EDITED && old.revision() != revision) {
            work().keepEdit(old.value().partCount());
        }
        if (change == Change.EDITED && old.value() instanceof TableValue before
            && item.value() instanceof TableValue after && before.table().isPacked() != after.table().isPacked()) {
            // It was copied as a whole. Whether a table is packed follows from its contents alone.
            work().step(after.size());
            work().keep(after.table().isPacked() ? 2L * ElementTable.PACKED_BYTES * after.partCount() : 0);
        }
    }

    /**
     * Estimates how many nodes the latest change copies in a tree of {@code size}. Earlier changes have copied the top.
     */
    private int newNodes(int size) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(size / events.size());
    }

    /**
     * Classifies a replacement. A write to an expired key is CREATED, and a collection that replaces one of its own
     * type is always EDITED.
     */
    private Change change(Item old, Item item) {
        if (item == null) {
            return Change.REMOVED;
        }
        if (old == null || view.moment().isDue(old.expiresAt())) {
            return Change.CREATED;
        }
        final ValueType type = item.value().type();
        return type != ValueType.STRING && type == old.value().type() ? Change.EDITED : Change.OVERWRITTEN;
    }

    /** Returns the value or null, and adds the number of its parts to {@code elementsSeen}. */
    @Override
    public final Value get(byte[] key) {
        final Item item = item(key);
        final Value value = item == null ? null : item.value();
        elementsSeen += value == null ? 0 : value.partCount();
        return value;
    }

    /** Returns the key's expiry, or {@code NEVER} if the key has none, is absent or has expired. */
    @Override
    public final long expiresAt(byte[] key) {
        final Item item = item(key);
        return item == null ? NEVER : item.expiresAt();
    }

    /**
     * Sets the key, or removes it if the expiry is due already. Throws if the key is too long. A string's length is
     * added to {@code stringBytes} even if the expiry is due.
     */
    @Override
    public final void put(byte[] key, Value value, long expiresAt) {
        Needs.checkKey(key);
        stringBytes += value instanceof StringValue string ? string.bytes().length : 0;
        if (view.moment().isDue(expiresAt)) {
            remove(key);
        } else {
            replace(key, Item.of(value, revision, expiresAt));
        }
    }

    /** Removes an unexpired key, and tells whether there was one. An expired key is left to {@code removeExpired}. */
    @Override
    public final boolean remove(byte[] key) {
        final boolean isThere = item(key) != null;
        if (isThere) {
            replace(key, null);
        }
        return isThere;
    }

    /** Removes all keys, and records one {@code Cleared} event instead of an event for each key. */
    @Override
    public final void clear() {
        view = view.cleared(revision);
        events.add(new Cleared());
    }

    /** Returns the number of keys, including expired ones that are not yet removed. */
    @Override
    public int size() {
        return view.map().size();
    }

    /** Iterates lazily over the unexpired keys of the view as it is now. Expired keys are charged too. */
    @Override
    public Iterable<byte[]> keysFrom(byte[] first) {
        final KvView walked = view;
        return () -> walked.map().tailMap(first, true).entrySet().stream().peek(pair -> pass(pair.getKey()))
            .filter(pair -> !walked.moment().isDue(pair.getValue().expiresAt())).map(Map.Entry::getKey).iterator();
    }

    /** Counts a key that a scan visits in {@code elementsSeen}, and charges the reading of it to {@code work()}. */
    void pass(byte[] key) {
        elementsSeen++;
        work().read(key.length);
    }

    /** Returns the revision of the key's last change, or 0 if the key is absent or expired. */
    @Override
    public long revision(byte[] key) {
        final Item item = item(key);
        return item == null ? 0 : item.revision();
    }

    /** Returns the date that TIME shows, which may differ from the clock of TTLs, {@code KvView.now()}. */
    @Override
    public long now() {
        return view.moment().shownDate();
    }

    /** Returns the expiry of a TTL, and records it if {@code noteLifetimes} was called. */
    @Override
    public final long after(long millis) {
        final long expiry = view.moment().expiryAfter(millis);
        if (lifetimes != null) {
            lifetimes.add(expiry);
        }
        return expiry;
    }

    /** Converts {@code date}, in milliseconds since 1970, to the form of expiry that {@code put} takes. */
    @Override
    public final long on(long date) {
        return view.moment().expiryOn(date);
    }

    /** Converts {@code expiry} to the date at which it is due, in milliseconds since 1970. */
    @Override
    public final long dateOf(long expiry) {
        return view.moment().dateOf(expiry);
    }

    @Override
    public final RandomGenerator random() {
        if (random == null) {
            random = new Random(Digest.of(seed, 0)); // the one generator whose algorithm the JDK has fixed
        }
        return random;
    }

    /** Sets the meter to which later commands charge their steps and memory. */
    final void countIn(Work bounded) {
        work = bounded;
    }

    /** Returns the meter that {@code countIn} has set, or else one without bounds. */
    @Override
    public final Work work() {
        if (work == null) {
            work = Work.unbounded();
        }
        return work;
    }

    /** Records a pub/sub message as an event. It does not publish the draft. */
    @Override
    public final void publish(byte[] channel, byte[] message) {
        events.add(new Published(channel, message));
    }
}
