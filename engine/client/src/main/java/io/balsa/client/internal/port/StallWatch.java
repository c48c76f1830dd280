package io.balsa.client.internal.port;

import java.util.function.BooleanSupplier;

/** Tells whether the commands of a group are unlikely to be answered soon. Only the port's thread calls it. */
final class StallWatch {
    private final BooleanSupplier hasLeader;
    private boolean awaitsReply;
    private long awaitedSinceNs;

    StallWatch(BooleanSupplier hasLeader) {
        this.hasLeader = hasLeader;
    }

    /** Notes that commands have begun. A wait without a leader does not count, since an election ends its cause. */
    void onBegun(long nowNs) {
        if (!awaitsReply) {
            awaitedSinceNs = nowNs;
        }
        awaitsReply = hasLeader.getAsBoolean();
    }

    void onReply() {
        awaitsReply = false;
    }

    /** Returns whether the member knows no leader, or began a command {@code limitNs} ago and gave no reply since. */
    boolean isStalled(long limitNs, long nowNs) {
        return (awaitsReply && nowNs - awaitedSinceNs >= limitNs) || !hasLeader.getAsBoolean();
    }
}
