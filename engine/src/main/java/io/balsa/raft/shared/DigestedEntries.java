package io.balsa.raft.shared;

/** Holds the entries of a typed machine's map, index or queue. The test kit finds them by this type. */
public interface DigestedEntries {
    /** Returns whether the entries never change. */
    boolean isFrozen();

    /** Returns the digest that any map with these entries has, in constant time. */
    long digest();
}
