package io.balsa.raft.internal;

import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.shared.MemoryShares;

/** Stands for a host that counts one member's memory, has plenty of it, and queues no frames. */
public final class CountedMemory implements MemoryShares.Source {
    private final MemoryBudget budget = new MemoryBudget(1 << 30, () -> 0);
    private final MemoryShares shares = new MemoryShares(budget.newShare(), budget.newShare(), budget.newShare(),
        budget.newShare(), budget.newShare(), budget.newShare(), budget.newShare(), budget.newShare());
    private final MemberMemory memory;

    /** Hosts a member that has yet to run its first cycle. */
    public CountedMemory(Wiring<?> member) {
        memory = new MemberMemory(member, this);
    }

    /** Does what a hosted member does at the end of each cycle. */
    public void poll(long nowNs) {
        memory.poll(nowNs);
    }

    @Override
    public MemoryShares shares() {
        return shares;
    }

    @Override
    public void reserveForEntry(int bytes) {
    }

    @Override
    public void shrinkReceived() {
    }

    @Override
    public long grownBytes() {
        return 0;
    }

    @Override
    public void shrink() {
    }
}
