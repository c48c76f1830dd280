package io.balsa.kv.data;

/**
 * Holds the words that tell apart errors with the code ERR. Clients and nodes of other versions decide by them, so they
 * must stay.
 */
public final class ErrorWords {
    /** Begins the reply to a command that the node's version lacks. */
    public static final String UNKNOWN_COMMAND = "unknown command";
    /** Begins the reply to a request that is too large for a client that has yet to log in. */
    public static final String UNAUTHENTICATED = "Protocol error: unauthenticated";
    /** Begins the reply to a connection for which the node has no room. */
    public static final String MAX_CLIENTS = "max number of clients";
    /** Follows the name of a feature that the group's level lacks. */
    public static final String NEEDS_LEVEL = " needs level ";

    private ErrorWords() {
    }
}
