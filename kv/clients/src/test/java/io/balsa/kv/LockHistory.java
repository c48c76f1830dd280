package io.balsa.kv;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Collects what the contenders for one lock have seen. Times are milliseconds of the store's clock. */
final class LockHistory {
    final String name;
    final Queue<Grant> grants = new ConcurrentLinkedQueue<>();
    /** The token of a grant that is complete. */
    final AtomicLong lastToken = new AtomicLong();
    final AtomicLong tokensNotRising = new AtomicLong();
    final AtomicLong holderWrites = new AtomicLong();
    final AtomicLong staleRefused = new AtomicLong();
    final AtomicLong staleAccepted = new AtomicLong();
    final AtomicLong callErrors = new AtomicLong();

    /** Says that an owner had the lock at the latest at {@code from}, and a right to it before {@code until}. */
    record Grant(String owner, long from, long until) {
        /** Tells whether both orders of the two grants are impossible. */
        boolean conflictsWith(Grant other) {
            return other != this && from < other.until && other.from < until;
        }
    }

    LockHistory(String name) {
        this.name = name;
    }

    /** Returns the grants that came while an earlier lease was running. */
    List<Grant> doubleGrants() {
        return grants.stream()
            .filter(second -> grants.stream()
                .anyMatch(first -> first.from <= second.from && first.conflictsWith(second)))
            .toList();
    }

    boolean wasHeldThroughout(long from, long until) {
        return grants.stream().anyMatch(grant -> grant.from <= from && grant.until > until);
    }

    @Override
    public String toString() {
        return name + ": " + grants.size() + " grants, " + doubleGrants().size() + " double; " + tokensNotRising
            + " tokens not rising; " + holderWrites + " writes of holders; stale writes: " + staleRefused + " refused, "
            + staleAccepted + " accepted; " + callErrors + " calls ended with an error";
    }
}
