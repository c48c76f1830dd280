package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.wire.OpCode;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Holds the keys as they were at one moment, ordered as unsigned bytes. A view is immutable and thread-safe. A revision
 * is the index of the log entry that made a change, once the store knows the time.
 *
 * @param map       the items by key, including expired ones that are not yet removed
 * @param expiries  the keys that expire: those with a date, then those with a lifetime, each the earliest first
 * @param digest    the sum of the items' digests
 * @param heapBytes what the keys and their values take on this JVM's heap
 * @param moment    the cluster time
 * @param revision  the revision of the last change of any key
 * @param written   the revision of the last change by a command, and not by an expiry
 */
public record KvView(TreePMap<byte[], Item> map, TreePSet<Expiry> expiries, long digest, long heapBytes,
                     Moment moment, long revision, long written) {
    static final KvView EMPTY = new KvView(TreePMap.empty(Arrays::compareUnsigned),
        TreePSet.empty(Comparator.comparingLong(Expiry::at).thenComparing(Expiry::key, Arrays::compareUnsigned)),
        0, 0, Moment.NONE, Item.FIRST_REVISION, Item.FIRST_REVISION);
    /** Stands in for a state that was dropped to make room for a snapshot being loaded. It must not be read. */
    static final KvView REPLACED = EMPTY.at(Moment.NONE);
    /** Sorts after all expiries with a date, and at or before the first one with a lifetime. */
    private static final Expiry BEFORE_LIFETIMES = new Expiry(0, new byte[0]);

    /** Says when a key expires. {@code Moment} describes how {@code at} is encoded. */
    @SuppressWarnings("ArrayRecordComponent") // compared by the set's comparator
    public record Expiry(long at, byte[] key) {
    }

    /**
     * Holds keys of a range in their order.
     *
     * @param more whether keys of the range were left out because a bound was reached
     */
    public record Range(List<byte[]> keys, boolean more) {
    }

    /** Tells whether the store has a time, and with it revisions and expiries. */
    public boolean knowsTime() {
        return now() != 0;
    }

    /** Returns the cluster time in milliseconds against which TTLs run, or 0 if the state has none yet. */
    public long now() {
        return moment.now();
    }

    /** Returns the expiry that is due first; null if there is none. */
    Expiry nextExpiry() {
        final Expiry first = expiries.isEmpty() ? null : expiries.first();
        final Expiry lifetime = first != null && moment.isDated(first.at) ? expiries.ceiling(BEFORE_LIFETIMES) : null;
        return lifetime != null && lifetime.at < moment.dueAt(first.at) ? lifetime : first;
    }

    /** Returns the item of a key; null when it is absent or has expired. */
    public Item item(byte[] key) {
        final Item item = map.get(key);
        return item == null || moment.isDue(item.expiresAt()) ? null : item;
    }

    /** Returns the string of a key; null when the key is absent, has expired, or holds another type. */
    public byte[] string(byte[] key) {
        final Item item = item(key);
        return item != null && item.value() instanceof StringValue string ? string.bytes() : null;
    }

    /** Returns the revision of a key; 0 when it is absent or has expired. */
    public long revision(byte[] key) {
        final Item item = item(key);
        return item == null ? 0 : item.revision();
    }

    /** Answers a command that only reads. Its work has no bound. Throws for a write. */
    public KvReply read(Command command) {
        return read(command, Work.unbounded());
    }

    /**
     * Executes a read-only command, and returns an error reply if it exceeds a bound of {@code work}. Throws for a
     * write. An XREAD that is called on its own may shorten its reply to fit.
     */
    public KvReply read(Command command, Work work) {
        if (!command.isRead()) {
            throw new IllegalArgumentException(command.name() + " does not only read");
        }
        final Draft draft = Draft.scratch(this, ThreadLocalRandom.current().nextLong());
        if (command.op() == OpCode.CALL) {
            work.allowShortReply();
        }
        work.checkDumps();
        draft.countIn(work);
        return new Execution(draft).run(command);
    }

    /**
     * Returns the keys that start with {@code prefix}, in order, up to {@code limit} keys and
     * {@link Limits#RANGE_BYTES}. Expired keys are skipped.
     *
     * @param after the key after which the range begins, or null to begin with the first
     */
    public Range range(byte[] prefix, byte[] after, int limit) {
        final boolean resumes = after != null && Arrays.compareUnsigned(after, prefix) >= 0;
        final List<byte[]> keys = new ArrayList<>();
        int bytes = 0;
        for (final Map.Entry<byte[], Item> pair : map.tailMap(resumes ? after : prefix, !resumes).entrySet()) {
            final byte[] key = pair.getKey();
            if (!startsWith(key, prefix)) {
                break;
            }
            if (moment.isDue(pair.getValue().expiresAt())) {
                continue;
            }
            bytes += key.length;
            if (keys.size() == limit || (bytes > Limits.RANGE_BYTES && !keys.isEmpty())) {
                return new Range(keys, true);
            }
            keys.add(key);
        }
        return new Range(keys, false);
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Returns the same keys at another time. */
    KvView at(Moment other) {
        return new KvView(map, expiries, digest, heapBytes, other, revision, written);
    }

    /** Returns a copy whose {@code written} revision is {@code newWritten}. */
    KvView writtenAt(long newWritten) {
        return new KvView(map, expiries, digest, heapBytes, moment, revision, newWritten);
    }

    /**
     * Returns the view in which a key has {@code item} in place of {@code old}; either may be null. Both of the view's
     * revisions become {@code newRevision}. The caller must pass as {@code old} what {@code map} holds, even if that
     * has expired.
     */
    KvView replace(byte[] key, Item old, Item item, long newRevision) {
        final long oldExpiry = old == null ? Keyspace.NEVER : old.expiresAt();
        final long expiry = item == null ? Keyspace.NEVER : item.expiresAt();
        TreePSet<Expiry> due = expiries;
        if (expiry != oldExpiry) {
            due = oldExpiry == Keyspace.NEVER ? due : due.minus(new Expiry(oldExpiry, key));
            due = expiry == Keyspace.NEVER ? due : due.plus(new Expiry(expiry, key));
        }
        return new KvView(item == null ? map.minus(key) : map.plus(key, item), due,
            digest - (old == null ? 0 : old.digest(key)) + (item == null ? 0 : item.digest(key)),
            heapBytes - (old == null ? 0 : old.heapBytes(key)) + (item == null ? 0 : item.heapBytes(key)),
            moment, newRevision, newRevision);
    }

    /**
     * Returns the view in which the key holds a string without an expiry. The revision does not advance: the item and
     * {@code written} both get the current {@code revision}.
     */
    KvView with(byte[] key, byte[] value) {
        return replace(key, map.get(key), Item.of(StringValue.of(value), revision, Keyspace.NEVER), revision);
    }

    /** Returns the view without the key. The revision does not advance, and {@code written} is set to it. */
    KvView without(byte[] key) {
        return replace(key, map.get(key), null, revision);
    }

    /** Returns a view without keys at the same moment. Both of its revisions are {@code newRevision}. */
    KvView cleared(long newRevision) {
        return new KvView(EMPTY.map, EMPTY.expiries, 0, 0, moment, newRevision, newRevision);
    }

    /** Tells whether this is the placeholder {@link #REPLACED}, which must not be read. */
    @SuppressWarnings("ReferenceEquality") // an empty state is equal, and may be read
    public boolean isReplaced() {
        return this == REPLACED;
    }

    /** Two views are equal when they hold the same items under the same keys. */
    @Override
    public boolean equals(Object other) {
        if (!(other instanceof KvView view) || view.map.size() != map.size()) {
            return false;
        }
        final Iterator<Map.Entry<byte[], Item>> theirs = view.map.entrySet().iterator();
        for (final Map.Entry<byte[], Item> ours : map.entrySet()) {
            final Map.Entry<byte[], Item> their = theirs.next();
            if (!Arrays.equals(ours.getKey(), their.getKey()) || !areEqual(ours.getValue(), their.getValue())) {
                return false;
            }
        }
        return true;
    }

    /** Tells whether two items have the same type, contents, revision and expiry. */
    private static boolean areEqual(Item one, Item other) {
        final Iterator<byte[]> theirs = other.value().parts().iterator();
        for (final byte[] part : one.value().parts()) {
            if (!theirs.hasNext() || !Arrays.equals(part, theirs.next())) {
                return false;
            }
        }
        return !theirs.hasNext() && one.value().type() == other.value().type() && one.revision() == other.revision()
            && one.expiresAt() == other.expiresAt();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest);
    }
}
