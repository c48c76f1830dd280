package io.balsa.client.internal.caller;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.shared.Failover;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a request is sent again, and to which port. The {@link Failover} gives a turn after each election
 * timeout of silence, and these delay it:
 * <ul>
 *   <li>A port vouches for the request in a {@link KeepAlive}.
 *   <li>A long message or a full window explains the silence.
 *   <li>The port answers other requests, or has refused this one for overload. These waits double.
 * </ul>
 */
final class Retries {
    /** A transfer prolongs one turn by this many election timeouts at most. */
    private static final int MAX_TRANSFER_WAITS = 100;
    /** Bounds the waits that double. A port that answers only other requests gets eight election timeouts at most. */
    private static final int MAX_DOUBLINGS = 3;

    private final CallContext context;
    private final Request request;
    private final Copies copies;
    private final QueryWindow.@Nullable Place place;
    @SuppressWarnings("NullAway.Init") // a request has no turn before its start
    private Failover<Endpoint> failover;
    /** How long the request waited for its window. */
    private long queuedNs;
    private Endpoint asked;
    private long askedNs;
    private Failover.@Nullable Attempt<Endpoint> latest;
    private int transferWaits;
    private int overloads;
    private long pausedUntilNs;
    /** The turns since the last answer of any port. */
    private int unanswered;

    Retries(CallContext context, Request request, Copies copies, QueryWindow.@Nullable Place place) {
        this.context = context;
        this.request = request;
        this.copies = copies;
        this.place = place;
        asked = request.only().orElse(context.ports().preferred());
    }

    /** Returns the port of the latest turn, or before any turn the one that the client preferred. */
    Endpoint asked() {
        return asked;
    }

    void start(long nowNs) {
        queuedNs = nowNs - request.startNs();
        if (place != null) { // the client may have learned more while the request waited
            asked = context.ports().preferred();
        }
        failover = new Failover<>(this::rotation, asked, context.electionTimeoutNs(), nowNs);
    }

    /** Takes the next turn if it is due, and returns the time until this should be called again. */
    long sendIfDue(long nowNs) {
        final long heldNs = Math.max(pausedUntilNs - nowNs, trustedNs(nowNs));
        if (heldNs <= 0) {
            failover.poll(nowNs).ifPresent(turn -> send(turn, nowNs));
        }
        return Math.max(heldNs, failover.dueNs() - nowNs);
    }

    /** Prolongs the current turn if a long message explains the port's silence. */
    void allowForTransfer(long nowNs) {
        if (request.policy().waitsForAnyTransfer(request.body()) && context.wire().isTransferring(asked)
            && !copies.isHeldWithoutLeader(asked, nowNs) && ++transferWaits <= MAX_TRANSFER_WAITS) {
            failover.prolong(context.electionTimeoutNs(), nowNs);
        }
    }

    /** Notes an answer of any port, and returns whether a turn has passed in silence since the answer before. */
    boolean onAnswer() {
        final boolean followsSilence = unanswered > 1;
        unanswered = 0;
        return followsSilence;
    }

    void onRefused(Failover.Attempt<Endpoint> turn, Optional<Endpoint> hint, long nowNs) {
        failover.onRefused(turn, request.isForAnyMember() ? hint : Optional.empty(), nowNs);
    }

    /** Ends the latest turn in favour of the port that a search has found. */
    void onFound(long nowNs) {
        onRefused(Objects.requireNonNull(latest), Optional.of(context.ports().preferred()), nowNs);
    }

    void onTimeout(long nowNs) {
        if (request.isForAnyMember() && request.timeoutNs() <= context.electionTimeoutNs() && unanswered > 0
            && !context.keepAlives().isServing(asked) && !context.wire().isTransferring(asked)) {
            context.ports().onTurnCutShort(asked, askedNs, nowNs);
        }
    }

    /** Holds the next turn back, and returns for how long. Chance keeps the refused callers apart. */
    long pauseForOverload(long nowNs) {
        final long longestNs = (context.electionTimeoutNs() / 4) << overloads;
        overloads = Math.min(overloads + 1, MAX_DOUBLINGS);
        final long pauseNs = Failover.PAUSE_NS + context.random().nextLong(longestNs / 2, longestNs + 1);
        pausedUntilNs = nowNs + pauseNs;
        return pauseNs;
    }

    private List<Endpoint> rotation() {
        return request.isForAnyMember() ? context.ports().rotation(asked, context.timers().nowNs()) : List.of(asked);
    }

    /** Returns how much longer the ports' word, or a full window, holds the next turn back. */
    private long trustedNs(long nowNs) {
        final long electionNs = context.electionTimeoutNs();
        final long usualNs = usualSilenceLeftNs(nowNs);
        final long servedNs = context.windows().servedNs();
        final long aliveNs = servedNs + QueryWindow.MAX_SILENT_TIMEOUTS * electionNs - nowNs;
        if (usualNs > 0 && aliveNs > 0 && servedNs >= 0) { // the path is full, and the group lives
            return Math.min(usualNs, aliveNs);
        }
        final long vouchedNs = Math.max(usualNs, copies.vouchedNs(nowNs));
        final long limitNs = request.policy().trustLimitNs(request.timeoutNs(), queuedNs, electionNs);
        final long startNs = request.startNs();
        return askedNs - startNs < limitNs ? Math.min(vouchedNs, limitNs - (nowNs - startNs)) : vouchedNs;
    }

    /** A full window excuses the silence of one port, until another serves in its place. */
    private long usualSilenceLeftNs(long nowNs) {
        final boolean isReplaced = context.windows().servedNs() > askedNs && !asked.equals(context.ports().preferred());
        return place == null || unanswered != 1 || !copies.isAnswerOwed() || isReplaced ? 0
            : askedNs + place.usualSilenceNs() - nowNs;
    }

    private void send(Failover.Attempt<Endpoint> turn, long nowNs) {
        final KnownPorts ports = context.ports();
        final long electionNs = ports.electionTimeoutNs();
        if (turn.number() > 1 && request.isForAnyMember()) {
            // Only a recent answer speaks for the port, or the whole next window would go there again.
            ports.onLeft(asked, Math.max(askedNs, nowNs - electionNs), turn.member(), nowNs);
        }
        if (request.isForAnyMember()) {
            context.search().onTurn(turn.member(), nowNs);
        }
        latest = turn;
        asked = turn.member();
        askedNs = nowNs;
        transferWaits = 0;
        unanswered++;
        if (unanswered > 1 && ports.isAwake(asked, nowNs)) { // it is behind, and copies would add to its work
            failover.prolong(electionNs << Math.min(unanswered - 1, MAX_DOUBLINGS), nowNs);
        }
        final long crowdedNs = place == null ? 0 : place.usualSilenceNs() - electionNs;
        copies.send(turn, Math.max(request.policy().quietNs(electionNs), crowdedNs), nowNs);
    }
}
