package io.balsa.aeron;

import java.util.concurrent.TimeUnit;

/** Holds the timeouts that several layers of the transport depend on. */
final class Timeouts {
    /** A publication is connected for this long after a status message. */
    static final long CONNECTION_NS = TimeUnit.SECONDS.toNanos(1);
    /** A receiver drops a connection after this long without a datagram. */
    static final long IMAGE_NS = TimeUnit.SECONDS.toNanos(2);
    /** Longer than a living peer takes to answer a new publication, on a busy machine too. */
    static final long UNANSWERED_NS = TimeUnit.SECONDS.toNanos(5);
    /** How long a link keeps a message that its receiver does not take. By then the asker has asked again. */
    static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(3);

    private Timeouts() {
    }
}
