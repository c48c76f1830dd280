package io.balsa.kv.command;

import java.util.random.RandomGenerator;

import io.balsa.kv.data.Value;

/**
 * Gives a command the keys at one moment of cluster time. A key that has expired is absent. An expiry is the store's
 * own form of the moment at which a key is due, and need not equal a date.
 */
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

    /** Counts the keys, including expired ones that are not yet removed. */
    int size();

    /** Returns the keys from {@code first} on, inclusive, ordered as unsigned bytes. */
    Iterable<byte[]> keysFrom(byte[] first);

    /** Returns the revision of the write that changed a key last; 0 for an absent key. */
    long revision(byte[] key);

    /**
     * Returns the cluster's date in milliseconds since 1970. A command must call this whenever its reply or effect
     * depends on an absolute time, even one in its arguments: the call reveals that a script needs the current time.
     */
    long now();

    /**
     * Returns the expiry of a TTL of {@code millis}, which is only to be passed to {@link #put}. Unlike {@link #now},
     * this does not make a script depend on the current time.
     *
     * @throws ArithmeticException when the sum overflows
     */
    long after(long millis);

    /**
     * Converts {@code date}, in milliseconds since 1970, to an expiry for {@link #put}. The default returns
     * {@code date} unchanged.
     */
    default long on(long date) {
        return date;
    }

    /**
     * Converts {@code expiry} to the date at which it is due if no clock jumps. {@link #NEVER} stays as it is. The
     * default returns {@code expiry} unchanged.
     */
    default long dateOf(long expiry) {
        return expiry;
    }

    /** Returns a random generator for read-only commands. Writes derive their randomness from a digest and the time. */
    RandomGenerator random();

    /** Returns the meter to which a command charges its steps and its memory. */
    Work work();

    /** Sends a message to the subscribers of a channel, once the command is committed. */
    void publish(byte[] channel, byte[] message);
}
