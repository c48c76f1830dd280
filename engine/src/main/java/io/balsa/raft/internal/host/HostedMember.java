package io.balsa.raft.internal.host;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Membership;

/** Shows a member to the host's loop, which calls it also while another thread visits the member. */
public interface HostedMember {
    Visits visits();

    GroupTransport transport();

    Leadership leadership();

    /** Returns the newest membership in the member's log. */
    Membership membership();

    /** Asks the member to hand its leadership to this peer. Completes with why it did not; empty if it did. */
    CompletableFuture<Optional<String>> handOver(int to);
}
