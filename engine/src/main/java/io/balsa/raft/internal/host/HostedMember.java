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

    /** Requests a leadership transfer to {@code to}. The future holds the reason of a failure, or is empty. */
    CompletableFuture<Optional<String>> handOver(int to);
}
