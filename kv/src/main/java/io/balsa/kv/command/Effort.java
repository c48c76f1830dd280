package io.balsa.kv.command;

/**
 * Says how the work of a command grows with the state. A node keeps such commands off its socket loop, and entries
 * from before {@link Work} are charged by it.
 */
public enum Effort {
    /** It looks up what its arguments name. */
    LOOKS_UP,
    /** It builds a reply that may be as long as a value. */
    LISTS,
    /** It goes through a bounded part of a value. */
    STEPS,
    /** It may go through whole values or all keys, however short its reply. */
    SEARCHES
}
