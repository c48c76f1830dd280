package io.balsa.raft.testkit.internal;

import java.util.List;

import io.balsa.raft.shared.MemoryBudget.Share;
import io.balsa.raft.shared.MemoryShares;
import io.balsa.raft.testkit.checks.Violation;

/** Checks that a host counts only the memory of members that run, bounds their replies, and gets idle buffers back. */
final class BudgetTrial {
    private static final long POLL_NS = 250_000_000;
    /** A member may take ten seconds to give up a half-sent entry, and two more to free its buffer. */
    private static final long REPAYMENT_NS = 13_000_000_000L;

    private final HostRun run;

    BudgetTrial(HostRun run) {
        this.run = run;
    }

    /** Checks the accounts of all hosts from now on. */
    void watch() {
        for (int host = 0; host < run.hosts.size(); host++) {
            checkAccounts(host);
        }
        run.schedule.after(POLL_NS, this::watch);
    }

    private void checkAccounts(int host) {
        long heldBytes = 0;
        long replyBytes = 0;
        for (final SimMember member : run.hosts.get(host).loop.members()) {
            final MemoryShares shares = member.transport().shares();
            replyBytes += shares.replies().heldBytes();
            for (final Share share : buffersOf(shares)) {
                heldBytes += share.heldBytes();
                run.count(HostEvent.MEMORY_RECALLED, share.isRecalled() ? 1 : 0);
            }
        }
        final long usedBytes = run.hosts.get(host).memory.usedBytes();
        if (usedBytes != heldBytes + replyBytes) {
            throw new Violation("Budget: host " + host + " counts " + usedBytes + " bytes, and its members hold "
                + (heldBytes + replyBytes));
        }
        run.count(HostEvent.REPLIES_FILL_BUDGET, replyBytes > run.plan.budgetBytes() / 2 ? 1 : 0);
        if (replyBytes > 2L * run.plan.budgetBytes()) { // a budget has a reserve of its own size
            throw new Violation("Budget: host " + host + " keeps " + replyBytes + " bytes of replies, with a budget of "
                + run.plan.budgetBytes());
        }
    }

    private static List<Share> buffersOf(MemoryShares shares) {
        return List.of(shares.tail(), shares.proposals(), shares.copies(), shares.received(), shares.unsent(),
            shares.deferred(), shares.forwarded());
    }

    /** Runs the hosts until each idle member has given its buffers back. A group with streams is never idle. */
    void requireRepaid() {
        final long endNs = run.schedule.now() + REPAYMENT_NS;
        for (final SimMember member : run.hosts.stream().flatMap(host -> host.loop.members().stream()).toList()) {
            final List<Share> shares = buffersOf(member.transport().shares());
            while (member.group.kind != HostPlan.Kind.STREAMING
                && shares.stream().anyMatch(share -> share.heldBytes() > 0)) {
                if (run.schedule.now() > endNs) {
                    throw new Violation("Budget: n" + member.node.id() + " of " + member.group.founding + " is idle,"
                        + " and keeps buffers of " + shares.stream().map(Share::heldBytes).toList() + " bytes");
                }
                run.pass(POLL_NS);
            }
        }
    }
}
