package io.balsa.raft.internal.host;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Membership;

/**
 * Gives the host's loop access to a member. The loop may call it while another thread visits the member.
 *
 * <p>A host runs members of many groups. In a visit, one of its threads does one member's pending work.
 */
public interface HostedMember {
    /** Returns the schedule of the member's visits. */
    Visits visits();

    GroupTransport transport();

    /** Returns whether the member leads, and which leader it knows. */
    Leadership leadership();

    /** Returns the newest membership in the member's log. */
    Membership membership();

    /** Requests a leadership transfer to {@code to}. The future holds the reason of a failure, or is empty. */
    CompletableFuture<Optional<String>> handOver(int to);
}
