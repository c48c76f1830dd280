package io.balsa.raft.internal.host;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Membership;

/**
 * Gives the host's loop access to a member. The loop may call it while another thread {@linkplain Visits visits} the
 * member.
 */
public interface HostedMember {
    Visits visits();

    GroupTransport transport();

    /** Returns whether the member leads, and which leader it knows. */
    Leadership leadership();

    /** Returns the newest membership in the member's log. */
    Membership membership();

    /** Offers the leadership to {@code to}, which may decline. The future holds the reason of any failure. */
    CompletableFuture<Optional<String>> handOver(int to);

    /** Returns whether the member has given up a leadership for a disk that is still slow or hung. */
    default boolean hasStalledDisk() {
        return false;
    }
}
