package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.balsa.raft.core.Administration;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;

/**
 * The callers that want other members, from any thread, and what becomes of it. Who leads goes on with a change whether
 * or not its caller still waits.
 */
final class Changes {
    private final RaftCore core;
    private final Configurations configurations;
    private final Registrar registrar;
    private final Transport transport;
    private final int longestEntry;
    private final Queue<Asked> asked = new ConcurrentLinkedQueue<>();
    /** Those that the loop has seen, oldest first. */
    private final Queue<Asked> waiting = new ArrayDeque<>();
    private volatile boolean stopped;

    private static final class Asked {
        private final Change change;
        private final CompletableFuture<ChangeOutcome> outcome = new CompletableFuture<>();
        /** Whether an entry was written for it. */
        private boolean begun;

        private Asked(Change change) {
            this.change = change;
        }
    }

    /** @param longestEntry the greatest length of an entry that the log takes */
    Changes(RaftCore core, Configurations configurations, Registrar registrar, Transport transport, int longestEntry) {
        this.core = core;
        this.configurations = configurations;
        this.registrar = registrar;
        this.transport = transport;
        this.longestEntry = longestEntry;
    }

    /** Any thread; the future completes on the loop, or at once when the node is closed. */
    CompletableFuture<ChangeOutcome> ask(Change change) {
        final Asked one = new Asked(change);
        asked.add(one);
        if (stopped) { // looked at after it was added: stop() either sees it or is seen here
            one.outcome.complete(new ChangeOutcome.Refused("this node is closed"));
        }
        return one.outcome;
    }

    /** Whether somebody waits that the loop has not seen, or whose change has not begun. */
    boolean areWaitedFor() {
        return !asked.isEmpty() || (!waiting.isEmpty() && !haveAllBegun());
    }

    private boolean haveAllBegun() {
        for (final Asked one : waiting) {
            if (!one.begun) {
                return false;
            }
        }
        return true;
    }

    /** The end of a cycle. */
    void look(long nowNs) {
        if (asked.isEmpty() && waiting.isEmpty()) {
            return;
        }
        for (Asked one = asked.poll(); one != null; one = asked.poll()) {
            waiting.add(one);
        }
        if (core.role() != Role.LEADER) {
            waiting.forEach(one -> one.outcome.complete(one.begun
                ? new ChangeOutcome.Unknown(Outcome.Cause.LEADERSHIP_LOST)
                : new ChangeOutcome.NotLeader(core.leaderId())));
            waiting.clear();
            return;
        }
        waiting.removeIf(one -> one.outcome.isDone() || look(one, nowNs));
    }

    /** Returns whether it is answered. */
    private boolean look(Asked one, long nowNs) {
        final Members newest = (Members) configurations.newest();
        final long index = configurations.newestIndex();
        if (one.change.isDone(newest.membership())) {
            return index <= core.commitIndex()
                && one.outcome.complete(new ChangeOutcome.Done(index, newest.membership()));
        }
        if (one.begun && isOver(newest, index)) {
            return one.outcome.complete(new ChangeOutcome.Refused(
                "another caller cancelled this change; ask again if it is still wanted"));
        }
        if (one.begun || !core.administration().mayChange()) {
            return false; // step by step
        }
        try {
            begin(one, newest, nowNs);
            return one.outcome.isDone();
        } catch (IllegalArgumentException e) {
            return one.outcome.complete(new ChangeOutcome.Refused(e.getMessage()));
        }
    }

    /** Whether nothing more will happen to the members by itself. */
    private boolean isOver(Members newest, long index) {
        return newest.next().length == 0 && newest.outgoing().length == 0 && index <= core.commitIndex();
    }

    private void begin(Asked one, Members newest, long nowNs) {
        if (one.change instanceof Change.Upgrade) {
            final List<String> reasons = registrar.whatHoldsLevelBack(nowNs);
            refuseIf(!reasons.isEmpty(), "the group stays at level " + newest.level() + ": "
                + String.join(", ", reasons) + "; start the newest program on all nodes, then ask again");
            write(one, registrar.upgraded(), nowNs);
            return;
        }
        refuseIf(newest.level() < Membership.NEWEST_LEVEL, "the group is at level " + newest.level()
            + ", which knows no change of members; upgrade it first, when all nodes run the newest program");
        final boolean waits = newest.next().length > 0;
        refuseIf(waits && !(one.change instanceof Change.Cancel) && !sameEnd(one.change, newest),
            "another change is under way and waits for a newcomer to catch up: " + newest.membership().members()
                + "; wait for it, or cancel it");
        if (waits && !(one.change instanceof Change.Cancel)) {
            one.begun = true; // somebody else has asked for the same
            return;
        }
        write(one, new Members(one.change.from(newest.membership())), nowNs);
    }

    private static boolean sameEnd(Change change, Members newest) {
        return change.isDone(newest.joint().settled().membership());
    }

    private void write(Asked one, Members wanted, long nowNs) {
        refuseIf(wanted.membership().encode().length > longestEntry, "the addresses of all members are longer together "
            + "than the longest command; give maxCommandBytes a greater value, or use shorter names");
        for (final Member member : wanted.membership().members()) {
            final boolean isNew = member.id() != core.leaderId() && ((Members) configurations.newest()).membership()
                .find(member.id()).filter(before -> before.address().equals(member.address())).isEmpty();
            refuseIf(isNew && !transport.locate(member.id(), member.address()), // throws at what is no address
                "the transport of this node takes no new members or addresses");
        }
        final long index = core.administration().change(wanted, nowNs);
        refuseIf(index == Administration.AT_RISK,
            "no majority of those that would vote then answers now, and the group would "
                + "stop: start them first, or replace one that is dead by a new one");
        one.begun = index > 0;
    }

    private static void refuseIf(boolean is, String reason) {
        if (is) {
            throw new IllegalArgumentException(reason);
        }
    }

    /** Nothing more is changed here: whoever waits is told. */
    void stop() {
        stopped = true;
        for (Asked one = asked.poll(); one != null; one = asked.poll()) {
            waiting.add(one);
        }
        waiting.forEach(one -> one.outcome.complete(one.begun ? new ChangeOutcome.Unknown(Outcome.Cause.STOPPED)
            : new ChangeOutcome.Refused("this node is closed")));
        waiting.clear();
    }
}
