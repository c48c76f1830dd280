package io.balsa.aeron.internal;

import java.util.concurrent.TimeUnit;

/** Holds the timeouts that several layers of the transport depend on. */
public final class Timeouts {
    /** A publication is connected for this long after a status message. */
    public static final long CONNECTION_NS = TimeUnit.SECONDS.toNanos(1);
    /** A receiver drops a connection after this long without a datagram. */
    public static final long IMAGE_NS = TimeUnit.SECONDS.toNanos(2);
    /**
     * A publication or a socket that stays unanswered for this long may be replaced. A live peer answers sooner, even
     * on a busy computer.
     */
    public static final long UNANSWERED_NS = TimeUnit.SECONDS.toNanos(5);
    /** How long a link waits for a message that makes no progress. The asker then asks again. */
    public static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(3);
    /** A link closes a connection that it has not used for one whole period of this length. */
    public static final long REST_NS = TimeUnit.SECONDS.toNanos(30);

    private Timeouts() {
    }
}
