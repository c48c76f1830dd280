package io.balsa.aeron.internal;

/** Lists the ids of Aeron's streams, which are part of the wire format. */
public final class Streams {
    public static final int CONTROL = 1001;
    public static final int APPEND = 1002;
    public static final int SNAPSHOT = 1003;
    /** Carries requests between the processes of one group. */
    public static final int LINK = 1101;
    /** Differs from {@link #LINK}, so that the two kinds of link never mistake each other's messages. */
    public static final int KEYLESS_CLIENTS = 1102;
    /** The lowest id that a client key derives, above all fixed ones. */
    static final int FIRST_OF_KEYS = 1 << 30;

    private Streams() {
    }
}
