package io.balsa.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Limits;

/** Notes what the commands on a draft have read of the view below it. */
final class TracedDraft extends Draft {
    private final KvView base;
    private final SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long keyBytes;
    private boolean readAll;
    private boolean listedKeys;
    private long listedUntil = NEVER;
    private boolean readTime;

    TracedDraft(KvView base, long seed) {
        super(base, base.revision() + 1, seed);
        this.base = base;
    }

    /** Returns the keys that were read, with their revisions in the view. */
    List<KeyRevision> read() {
        return readAll ? List.of() : keys.stream().map(key -> new KeyRevision(key, base.revision(key))).toList();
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
            listedUntil = Math.min(listedUntil, item.expiresAt() - 1);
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
        return super.item(key);
    }

    @Override
    public int size() {
        listedKeys = true;
        if (!base.expiries().isEmpty()) {
            listedUntil = Math.min(listedUntil, base.expiries().first().at() - 1);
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
        return revision;
    }

    @Override
    public long now() {
        readTime = true;
        return super.now();
    }
}
