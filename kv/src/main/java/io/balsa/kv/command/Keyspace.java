package io.balsa.kv.command;

import java.util.random.RandomGenerator;

import io.balsa.kv.data.Value;

/** Gives a command the keys at one moment of cluster time. A key that has expired is absent. */
public interface Keyspace {
    /** The expiry of a key that has none. */
    long NEVER = Long.MAX_VALUE;

    /** Returns the value of a key, or null. */
    Value get(byte[] key);

    /** Returns a key's expiry, for {@link #put} and {@link #dateOf}; {@link #NEVER} also for an absent key. */
    long expiresAt(byte[] key);

    /** Sets a key and its expiry, and gives it a new revision. An expiry that is due removes the key. */
    void put(byte[] key, Value value, long expiresAt);

    /** Sets a key, which keeps its expiry. */
    default void put(byte[] key, Value value) {
        put(key, value, expiresAt(key));
    }

    /** Removes a key, and tells whether it was there. */
    boolean remove(byte[] key);

    /** Removes all keys. */
    void clear();

    /** Counts the keys; those that expired a moment ago may be among them. */
    int size();

    /** Returns the keys from this one on, in the order of unsigned bytes. */
    Iterable<byte[]> keysFrom(byte[] first);

    /** Returns the revision of the write that changed a key last; 0 for an absent key. */
    long revision(byte[] key);

    /**
     * Returns the cluster's date. A command calls this whenever its reply or its effect depends on an absolute time,
     * one in its arguments too: that is how a script is known to need the present time.
     */
    long now();

    /**
     * Returns the expiry that lies so far ahead, for {@link #put} alone. Unlike {@link #now} it ties no script to a
     * moment.
     *
     * @throws ArithmeticException when the sum overflows
     */
    long after(long millis);

    /** Returns the expiry that is due at a date, in milliseconds since 1970. */
    default long on(long date) {
        return date;
    }

    /** Returns the date at which an expiry is due, if the clocks go on as they are; {@link #NEVER} for that. */
    default long dateOf(long expiry) {
        return expiry;
    }

    /** Returns chance for a command that only reads. A write takes its chance from a digest and the time. */
    RandomGenerator random();

    /** Returns where a command counts its steps and its memory. */
    Work work();

    /** Sends a message to the subscribers of a channel, once the command is committed. */
    void publish(byte[] channel, byte[] message);
}
