package io.balsa.client.shared;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a request goes to the next member of its {@link SearchOrder}: after a silence or a refusal. It has no
 * thread and no clock, and is for one thread at a time.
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
    /** Null until a second attempt needs it, since most requests are answered at the first. */
    private @Nullable SearchOrder<A> order;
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
            next = follow(lateHint);
            lateHint = Optional.empty();
        }
        latest = new Attempt<>(latest.number + 1, next.orElseGet(this::nextInTurn));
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
            final Optional<A> followed = follow(hint);
            next = Optional.of(followed.orElseGet(this::nextInTurn));
            dueNs = namesAnother && followed.isPresent() ? nowNs : Math.min(dueNs - nowNs, PAUSE_NS) + nowNs;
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

    private Optional<A> follow(Optional<A> hint) {
        return hint.isPresent() && order().tryFollow(latest.member, hint.get()) ? hint : Optional.empty();
    }

    private A nextInTurn() {
        return order().after(latest.member, members.get());
    }

    private SearchOrder<A> order() {
        if (order == null) {
            order = new SearchOrder<>();
        }
        return order;
    }
}
