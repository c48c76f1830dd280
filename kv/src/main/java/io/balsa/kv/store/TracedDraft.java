package io.balsa.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;

/** Notes what the commands on a draft have read of the view below it. */
final class TracedDraft extends Draft {
    private final SpeculativeState state;
    private final KvView base;
    private final SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long keyBytes;
    private boolean readAll;
    private boolean listedKeys;
    private long listedUntil = NEVER;
    private boolean readTime;
    private boolean readExpiry;
    private byte[] predictedRevision;
    /** What the present command has met. */
    private boolean metExpiry;
    private boolean metTime;

    TracedDraft(SpeculativeState state, long seed) {
        super(state.view(), state.view().revision() + 1, seed);
        this.state = state;
        this.base = state.view();
    }

    /** Returns the keys that were read and that no entry under way has set, with their revisions in the view. */
    List<KeyRevision> read() {
        return readAll ? List.of() : keys.stream().filter(key -> !state.hasChanged(key))
            .map(key -> new KeyRevision(key, base.revision(key))).toList();
    }

    /** Returns the other keys that were read, with what they hold in the view. */
    List<KeyContent> predicted() {
        return keys.stream().filter(state::hasChanged).map(key -> KeyContent.of(key, base.item(key), readExpiry))
            .toList();
    }

    /** Returns how many bytes the digests of {@link #predicted} read. A collection keeps its digest up to date. */
    long digestedBytes() {
        return keys.stream().filter(state::hasChanged)
            .mapToLong(key -> base.item(key).value() instanceof StringValue string ? string.bytes().length : 0).sum();
    }

    /** Returns a key whose revision or lifetime was read although only its entry will decide that; or null. */
    byte[] undecidedKey() {
        return predictedRevision != null || !readExpiry ? predictedRevision
            : keys.stream().filter(this::hasPredictedLifetime).findFirst().orElse(null);
    }

    private boolean hasPredictedLifetime(byte[] key) {
        final Item item = base.item(key);
        final Item applied = state.applied().item(key);
        return item != null && item.expiresAt() != NEVER && !base.moment().isDated(item.expiresAt())
            && (applied == null || applied.expiresAt() != item.expiresAt());
    }

    /** Notes that a command has ended. Only a command that asks for the time can show or compare an expiry. */
    void endCommand() {
        readExpiry |= metExpiry && metTime;
        metExpiry = false;
        metTime = false;
    }

    /** Tells whether more keys were read than {@link #read} can name. */
    boolean hasReadAll() {
        return readAll;
    }

    boolean hasListedKeys() {
        return listedKeys;
    }

    /** Returns the last time at which all keys that were listed or counted are still there. */
    long listedUntil() {
        return listedUntil;
    }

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

    @Override
    public long revision(byte[] key) {
        final long revision = super.revision(key);
        if (revision > base.revision()) {
            throw new CommandException("this key gets its revision when the script or transaction that has changed it "
                + "is committed; ask afterwards");
        }
        if (revision > state.applied().revision()) {
            predictedRevision = key;
        }
        return revision;
    }

    @Override
    public long now() {
        readTime = true;
        metTime = true;
        return super.now();
    }
}
