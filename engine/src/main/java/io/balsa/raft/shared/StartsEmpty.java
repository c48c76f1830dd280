package io.balsa.raft.shared;

/**
 * Marks a state machine that nobody can load before its start, or a storage that serves only such machines. Its group
 * stores no first state.
 */
public interface StartsEmpty {
    /** Returns whether this state machine or storage has the mark, or wraps one that has. */
    static boolean is(Object part) {
        return part instanceof StartsEmpty marked && marked.startsEmpty();
    }

    /** Returns true, unless a wrapper overrides it. */
    default boolean startsEmpty() {
        return true;
    }
}
