package io.balsa.raft.internal;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.shared.MemoryShares;
import io.balsa.raft.shared.Shrinkable;

/**
 * Keeps a hosted member within the budgets of its host. After each cycle it counts the member's grown buffers, and
 * gives them back if the member is idle or the host has recalled them. Only the loop thread uses it.
 *
 * <p>The <i>tail</i> is the memory in which the log keeps its newest entries. The host <i>recalls</i> a share of a
 * budget when it wants that memory back.
 */
final class MemberMemory {
    /** A member is idle after this long without an entry or a read. */
    private static final long IDLE_NS = 2_000_000_000;
    /** A busy member keeps a recalled tail this long, in which it can send and apply its entries from memory. */
    private static final long RECALL_NS = 300_000_000;
    /** An entry that travels in parts is given up once it has stood still for at least this long. */
    private static final long STALL_NS = 5_000_000_000L;
    /**
     * The largest {@code proposalBytes} with which a member still shares all budgets of its host. A program that goes
     * beyond it, or raises the log's sizes, wants that memory used.
     */
    private static final int MAX_SHARED_PROPOSAL_BYTES = 4 << 20;

    private final Wiring<?> parts;
    private final MemoryShares.Source host;
    private final MemoryShares shares;
    private final MemoryBudget.Share tail;
    private final MemoryBudget.Share proposals;
    /** The parts that copy entries into buffers of their own, which grow on demand. */
    private final List<Shrinkable> copies = new ArrayList<>();
    /** Null where the log has no buffers to give back. */
    private final MemoryBudget.Borrower log;
    /** The last index at which the log had no borrowed memory. */
    private long unborrowedIndex;
    /** Changes with every entry and read. */
    private long activity;
    /** When {@link #activity} last changed, or the idle member last gave its memory back. */
    private long activeNs;
    private long stallCheckNs;
    private boolean isIdle;
    /** Whether the log is to refuse new entries, so that all become durable and it can give its tail back. */
    private boolean isDraining;
    /** When the tail was last given back or found not recalled. The length of a recall counts from here. */
    private long tailUnrecalledNs;
    /** When the ring buffer of proposals was last found not recalled. */
    private long ringUnrecalledNs;

    /** Makes the member's parts borrow from the budgets of {@code host}. */
    MemberMemory(Wiring<?> parts, MemoryShares.Source host) {
        this.parts = parts;
        this.host = host;
        shares = host.shares();
        // The parts of an entry have headers, which take far less than an eighth.
        final int entryBytes = parts.log.maxCommandLength() + parts.log.maxCommandLength() / 8;
        final boolean hasOwnSizes = parts.config.proposalBytes() > MAX_SHARED_PROPOSAL_BYTES;
        tail = hasOwnSizes ? ownShare() : shares.tail();
        proposals = hasOwnSizes ? ownShare() : shares.proposals();
        host.reserveForEntry(entryBytes);
        parts.proposals.borrowFrom(proposals);
        parts.peers.deferred.borrowFrom(shares.deferred(), entryBytes);
        copies.addAll(List.of(parts.inbox.assembly(), parts.peers.outbox.partSender(), parts.state.applier));
        if (parts.sessions != null) {
            parts.sessions.forwarded.borrowFrom(hasOwnSizes ? MemoryBudget.UNBOUNDED : shares.forwarded());
            copies.add(parts.sessions.forwarded);
        }
        log = parts.log instanceof MemoryBudget.Borrower borrower ? borrower : null;
        if (log != null) {
            log.borrowFrom(tail);
            copies.add(log);
        }
    }

    /** Returns a share that is counted, so that an idle member gives it back, and is never recalled. */
    private static MemoryBudget.Share ownShare() {
        return new MemoryBudget(Long.MAX_VALUE / 4, () -> 0).newShare();
    }

    /**
     * Reports the member's buffers to the host's budgets, and shrinks those that are idle or recalled. It is called at
     * the end of each cycle.
     */
    void poll(long nowNs) {
        final long applied = parts.state.applier.appliedIndex();
        final long lastIndex = parts.log.lastIndex();
        final boolean releasesAll = pollIdleness(applied + lastIndex + parts.reads.count(), nowNs);
        if (parts.sessions != null && !parts.loopOwner.isAway()) {
            parts.sessions.machine.settleReplies();
        }
        pollTail(releasesAll, applied == lastIndex && lastIndex != unborrowedIndex, nowNs);
        if (tail.heldBytes() == 0) {
            unborrowedIndex = lastIndex;
        }
        pollRing(releasesAll, nowNs);
        if (releasesAll || shares.received().isRecalled()) {
            host.shrinkReceived();
        }
        if (nowNs - stallCheckNs >= STALL_NS) {
            stallCheckNs = nowNs;
            parts.inbox.assembly().abandonIfStalled();
            parts.peers.outbox.partSender().abandonStalledEntries();
            if (parts.sessions != null) {
                parts.sessions.forwarded.abandonStalledEntries();
            }
        }
        if (releasesAll || !isIdle) {
            pollUnsent(releasesAll);
            pollCopies(releasesAll);
        }
    }

    /**
     * Returns whether the member should release all its grown buffers now: once in {@code IDLE_NS} while it is idle.
     */
    private boolean pollIdleness(long newActivity, long nowNs) {
        if (newActivity == activity && nowNs - activeNs < IDLE_NS) {
            return false;
        }
        isIdle = newActivity == activity;
        activity = newActivity;
        activeNs = nowNs;
        return isIdle;
    }

    /**
     * Asks the log to give its tail back, which it does only if all entries are durable. So after a long recall the log
     * refuses new entries until it has done so, even if the recall ends meanwhile.
     *
     * @param isDone whether the borrowed tail has taken entries, and all are applied
     */
    private void pollTail(boolean releasesAll, boolean isDone, long nowNs) {
        final boolean isRecalled = tail.isRecalled();
        isDraining |= isRecalled && nowNs - tailUnrecalledNs >= RECALL_NS;
        final boolean isDue = isDraining || (isRecalled && isDone) || (releasesAll && tail.heldBytes() > 0);
        if (isDue && log.giveBack(isDraining)) {
            isDraining = false;
            tailUnrecalledNs = nowNs;
        } else if (!isRecalled) {
            tailUnrecalledNs = nowNs;
        }
    }

    private void pollRing(boolean releasesAll, long nowNs) {
        if (!proposals.isRecalled()) {
            ringUnrecalledNs = nowNs;
        }
        if (proposals.heldBytes() > 0 && (releasesAll || nowNs - ringUnrecalledNs >= RECALL_NS)) {
            parts.proposals.shrinkRing();
        }
    }

    private void pollUnsent(boolean releasesAll) {
        shares.unsent().hold(host.grownBytes());
        if (releasesAll ? shares.unsent().heldBytes() > 0 : shares.unsent().isRecalled()) {
            host.shrink();
            shares.unsent().hold(host.grownBytes());
        }
    }

    private void pollCopies(boolean releasesAll) {
        countCopies();
        if (releasesAll ? shares.copies().heldBytes() > 0 : shares.copies().isRecalled()) {
            copies.forEach(Shrinkable::shrink);
            countCopies();
        }
    }

    private void countCopies() {
        long bytes = 0;
        for (int i = 0; i < copies.size(); i++) {
            bytes += copies.get(i).grownBytes();
        }
        shares.copies().hold(bytes);
    }
}
