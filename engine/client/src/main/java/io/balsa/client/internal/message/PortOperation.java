package io.balsa.client.internal.message;

import io.balsa.aeron.shared.ClientGrant.Right;

/**
 * Names one thing that a client can ask of a port, and the right that it needs. Numbers are part of the messages: 1 to
 * 15 are those of streams, queries, the feed, the {@link #CLOSE_WATCH} and the {@link KeepAlive}, and administration
 * begins at 16.
 */
public record PortOperation(int number, Right right) {
    public static final PortOperation QUERY = new PortOperation(1, Right.QUERY);
    public static final PortOperation OPEN_STREAM = new PortOperation(2, Right.SUBMIT);
    public static final PortOperation SUBMIT = new PortOperation(3, Right.SUBMIT);
    public static final PortOperation FEED = new PortOperation(4, Right.FEED);
    /** Its body is that of the result of {@link #OPEN_STREAM}. */
    public static final PortOperation CLOSE_STREAM = new PortOperation(5, Right.SUBMIT);
    /** Its body and its result are those of {@link #OPEN_STREAM}. */
    public static final PortOperation OPEN_SESSION = new PortOperation(6, Right.SUBMIT);
    /** As {@link #SUBMIT}, for one command that is applied whatever became of the sequences before it. */
    public static final PortOperation SUBMIT_ONCE = new PortOperation(7, Right.SUBMIT);
    /** Its body is the session, as {@code Codec.LONG} writes it. */
    public static final PortOperation CLOSE_SESSION = new PortOperation(8, Right.SUBMIT);
    /** As {@link #QUERY}, for one of the {@link PollRounds} of a waiting query. */
    public static final PortOperation POLL = new PortOperation(9, Right.QUERY);
    /** Takes an index and gives its version, both as {@code Codec.LONG} writes them. */
    public static final PortOperation VERSION_AT = new PortOperation(10, Right.FEED);
    /** Asks a port to answer when it closes. This needs no right, since the answer tells nothing of a group. */
    public static final int CLOSE_WATCH = 14;

    private static final int FIRST_OF_ADMINISTRATION = 16;

    public boolean isAdministration() {
        return number >= FIRST_OF_ADMINISTRATION;
    }

    public boolean carriesCommands() {
        return number == SUBMIT.number || number == SUBMIT_ONCE.number;
    }

    public boolean closesSession() {
        return equals(CLOSE_STREAM) || equals(CLOSE_SESSION);
    }
}
