package io.balsa.aeron;

/** Lists the ids of Aeron's streams, which are part of the wire format. */
final class Streams {
    static final int CONTROL = 1001;
    static final int APPEND = 1002;
    static final int SNAPSHOT = 1003;
    /** Carries requests between the processes of one group. */
    static final int LINK = 1101;
    /** Differs from {@link #LINK}, so that the two kinds of link never mistake each other's messages. */
    static final int KEYLESS_CLIENTS = 1102;
    /** The lowest id that a client key derives, above all fixed ones. */
    static final int FIRST_OF_KEYS = 1 << 30;

    private Streams() {
    }
}
