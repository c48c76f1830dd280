package io.balsa.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;

/**
 * Records what the commands on a draft have read of {@code base}, the predicted view below it, so that the
 * {@link Effects} of a run can state their conditions. An entry under way is one that is submitted and not yet applied.
 */
final class TracedDraft extends Draft {
    private final SpeculativeState state;
    private final KvView base;
    private final SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long keyBytes;
    private boolean readAll;
    private boolean listedKeys;
    private long listedUntil = NEVER;
    private boolean readTime;
    /**
     * Whether one command has both read a key with an expiry and asked for the time, and so may depend on that expiry.
     */
    private boolean readExpiry;
    /** The last key of which a command has read a revision that is only predicted, or null. */
    private byte[] keyWithPredictedRevision;
    /**
     * Whether the current command has read a key with an expiry; {@code metTime} says whether it asked for the time.
     */
    private boolean metExpiry;
    private boolean metTime;

    TracedDraft(SpeculativeState state, long seed) {
        super(state.view(), state.view().revision() + 1, seed);
        this.state = state;
        this.base = state.view();
    }

    /**
     * Returns the keys that were read and that no entry under way has set, with their revisions in {@code base}. The
     * list is empty if {@link #hasReadAll} is true.
     */
    List<KeyRevision> read() {
        return readAll ? List.of() : keys.stream().filter(key -> !state.hasChanged(key))
            .map(key -> new KeyRevision(key, base.revision(key))).toList();
    }

    /** Returns the keys that were read and that an entry under way has set, with their content in {@code base}. */
    List<KeyContent> predicted() {
        return keys.stream().filter(state::hasChanged).map(key -> KeyContent.of(key, base.item(key), readExpiry))
            .toList();
    }

    /**
     * Returns the total length of the string values among the {@link #predicted} keys, which must be hashed.
     * Collections count as 0, since they keep their digests up to date.
     */
    long digestedBytes() {
        return keys.stream().filter(state::hasChanged)
            .mapToLong(key -> base.item(key).value() instanceof StringValue string ? string.bytes().length : 0).sum();
    }

    /**
     * Returns a key whose revision or relative expiry the run has read, although an entry under way has yet to fix that
     * value. Returns null if there is none.
     */
    byte[] undecidedKey() {
        return keyWithPredictedRevision != null || !readExpiry ? keyWithPredictedRevision
            : keys.stream().filter(this::hasPredictedLifetime).findFirst().orElse(null);
    }

    /** Tells whether {@code key} has a relative expiry in {@code base} that it lacks in the applied state. */
    private boolean hasPredictedLifetime(byte[] key) {
        final Item item = base.item(key);
        final Item applied = state.applied().item(key);
        return item != null && item.expiresAt() != NEVER && !base.moment().isDated(item.expiresAt())
            && (applied == null || applied.expiresAt() != item.expiresAt());
    }

    /**
     * Ends the current command, and sets {@code readExpiry} if it has read a key with an expiry and asked for the time.
     * Only a command that asks for the time can show or compare an expiry.
     */
    void endCommand() {
        readExpiry |= metExpiry && metTime;
        metExpiry = false;
        metTime = false;
    }

    /**
     * Tells whether the keys that were read exceed a quarter of a log entry. They are then no longer recorded, and the
     * run counts as having read the whole store.
     */
    boolean hasReadAll() {
        return readAll;
    }

    /** Tells whether a command has iterated over the keys or counted them. */
    boolean hasListedKeys() {
        return listedKeys;
    }

    /** Returns the last time at which all keys that were listed or counted are still there. */
    long listedUntil() {
        return listedUntil;
    }

    /** Counts a key that a scan visits, and lowers {@code listedUntil} to just before that key expires. */
    @Override
    void pass(byte[] key) {
        super.pass(key);
        final Item item = base.item(key);
        if (item != null) {
            listedUntil = Math.min(listedUntil, base.moment().dueAt(item.expiresAt()) - 1);
        }
    }

    boolean hasReadTime() {
        return readTime;
    }

    /** Returns the key's item, and records the key as read, even if it is absent. */
    @Override
    Item item(byte[] key) {
        if (!readAll && keys.add(key)) {
            keyBytes += key.length + Long.BYTES;
            readAll = keyBytes > Limits.COMMAND_BYTES / 4; // the entry needs its room for the writes
        }
        final Item item = super.item(key);
        metExpiry |= item != null && item.expiresAt() != NEVER;
        return item;
    }

    /**
     * Returns the number of keys. It sets {@code listedKeys}, and lowers {@code listedUntil} to just before the next
     * expiry.
     */
    @Override
    public int size() {
        listedKeys = true;
        if (!base.expiries().isEmpty()) {
            listedUntil = Math.min(listedUntil, base.moment().dueAt(base.nextExpiry().at()) - 1);
        }
        return super.size();
    }

    @Override
    public Iterable<byte[]> keysFrom(byte[] first) {
        listedKeys = true;
        return super.keysFrom(first);
    }

    /**
     * Returns the key's revision, and notes the key if that revision is only predicted. Throws a
     * {@link CommandException} if this draft has changed the key, since its revision is unknown until the commit.
     */
    @Override
    public long revision(byte[] key) {
        final long revision = super.revision(key);
        if (revision > base.revision()) {
            throw new CommandException("this key gets its revision when the script or transaction that has changed it "
                + "is committed; ask afterwards");
        }
        if (revision > state.applied().revision()) {
            keyWithPredictedRevision = key;
        }
        return revision;
    }

    /** Returns the draft's time, and records that it was read. */
    @Override
    public long now() {
        readTime = true;
        metTime = true;
        return super.now();
    }
}
