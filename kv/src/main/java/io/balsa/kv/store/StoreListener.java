package io.balsa.kv.store;

/** Hears what this node applies, after the view shows it. It is called on the applying thread and must not wait. */
public interface StoreListener {
    /**
     * Receives a Pub/Sub message that the entry at {@code index} has published. After a restart, it also receives the
     * messages of replayed entries.
     */
    default void published(long index, byte[] channel, byte[] message) {
    }

    /** Learns that an absent key has a value now. */
    default void created(byte[] key) {
    }

    /** Learns that the collection at {@code key} was edited. It is not called for a key that is replaced or removed. */
    default void edited(byte[] key) {
    }

    /** Learns that a snapshot has replaced the state, so that entries were skipped. */
    default void restored() {
    }
}
