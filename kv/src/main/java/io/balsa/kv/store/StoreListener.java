package io.balsa.kv.store;

/** Hears what this node applies, after the view shows it. It is called on the applying thread and must not wait. */
public interface StoreListener {
    /** Takes a message of the entry at {@code index}; after a restart, those of the replayed entries too. */
    default void published(long index, byte[] channel, byte[] message) {
    }

    /** Learns that an absent key has a value now. */
    default void created(byte[] key) {
    }

    /** Learns that a collection has changed. */
    default void edited(byte[] key) {
    }

    /** Learns that a snapshot has replaced the state, so that entries were skipped. */
    default void restored() {
    }
}
