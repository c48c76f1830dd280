package io.balsa.client.shared;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides which member gets a request next, and when: it passes over silent members and follows hints. It has no thread
 * and no clock, and is for one thread at a time.
 *
 * <p>The caller sends the request for each attempt that {@link #poll} returns, and polls again at {@link #dueNs} and
 * after {@link #onRefused}. Earlier attempts stay open, and the first answer to any of them counts: a busy member may
 * need longer than an attempt for every answer. The caller ends the search, at an answer or at its own deadline.
 *
 * @param <A> the address of a member
 */
public final class Failover<A> {
    /** The wait after a refusal that names no other member, as during an election. */
    public static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Supplier<List<A>> members;
    private final long attemptNs;
    private Attempt<A> latest;
    /** Where the next attempt goes; empty while the latest one awaits its answer. */
    private Optional<A> next;
    /** The last hint that came after its attempt was over. */
    private Optional<A> lateHint = Optional.empty();
    private long dueNs;
    private boolean wasRefused;

    /** One sending of the request. Numbers begin at 1. */
    public record Attempt<A>(int number, A member) {
    }

    /**
     * Begins a search whose first attempt is due at once.
     *
     * @param members   returns the known members, at least one; the list may change during the search
     * @param first     the member to ask first, usually the one that answered last
     * @param attemptNs how long a silent member is waited for before the next one is asked as well
     */
    public Failover(Supplier<List<A>> members, A first, long attemptNs, long nowNs) {
        this.members = members;
        this.attemptNs = attemptNs;
        latest = new Attempt<>(0, first);
        next = Optional.of(first);
        dueNs = nowNs;
    }

    /** Begins the next attempt if it is due. */
    public Optional<Attempt<A>> poll(long nowNs) {
        if (nowNs - dueNs < 0) {
            return Optional.empty();
        }
        if (next.isEmpty()) {
            next = lateHint;
            lateHint = Optional.empty();
        }
        latest = new Attempt<>(latest.number + 1, next.orElseGet(() -> after(latest.member)));
        next = Optional.empty();
        dueNs = nowNs + attemptNs;
        return Optional.of(latest);
    }

    /** Returns the time of the next attempt. */
    public long dueNs() {
        return dueNs;
    }

    /**
     * Takes a member's answer that it does not serve the request. A refusal of an earlier attempt brings no attempt
     * forward, so slow members are asked no more often than silent ones.
     *
     * @param hint the member that it names instead
     */
    public void onRefused(Attempt<A> attempt, Optional<A> hint, long nowNs) {
        wasRefused = true;
        final boolean namesAnother = hint.isPresent() && !hint.get().equals(attempt.member);
        if (attempt.number == latest.number && next.isEmpty()) {
            next = Optional.of(hint.orElseGet(() -> after(attempt.member)));
            dueNs = namesAnother ? nowNs : Math.min(dueNs - nowNs, PAUSE_NS) + nowNs;
        } else if (namesAnother) {
            lateHint = hint;
        }
    }

    /** Waits at least this long from now for the member that was asked last, unless it has refused. */
    public void prolong(long waitNs, long nowNs) {
        if (next.isEmpty()) {
            dueNs = Math.max(dueNs - nowNs, waitNs) + nowNs;
        }
    }

    /** Returns whether some member has refused, which tells a group without a leader from an unreachable one. */
    public boolean wasRefused() {
        return wasRefused;
    }

    private A after(A member) {
        final List<A> known = members.get();
        return known.get((known.indexOf(member) + 1) % known.size());
    }
}
