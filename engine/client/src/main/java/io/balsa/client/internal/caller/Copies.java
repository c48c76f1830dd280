package io.balsa.client.internal.caller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.shared.Failover;
import org.jspecify.annotations.Nullable;

/**
 * Sends the copies of one request, and knows which ports owe an answer. A port gets no copy while an earlier one or its
 * answer is in transit, or copies would fill a slow path for good.
 */
final class Copies {
    /** This many copies may still be answered, and beyond them those that are in transit. */
    private static final int MAX_OPEN = 32;

    private final CallContext context;
    private final Request request;
    private final Listener listener;
    /** The copies that have not been given up, oldest first. */
    private final Queue<Copy> open = new ArrayDeque<>(2);
    /** One wait for each port that owes an answer to a copy with a ticket. */
    private final List<KeepAliveSender.Wait> owed = new ArrayList<>(1);
    /** The copies that were given to the wire, less those that a port has provably refused. */
    private int unrefused;

    /** Takes what the ports say about the copies. */
    interface Listener {
        /** Takes an answer, which may come after the call's end, and returns whether the call has succeeded. */
        boolean onAnswer(Failover.Attempt<Endpoint> turn, byte[] bytes);

        /** Notes that a port has stopped vouching for the request. */
        void onDoubt();
    }

    /** One copy, and the newest turn of the failover that it stands for. */
    private static final class Copy {
        private Failover.Attempt<Endpoint> turn;
        private Wire.Attempt attempt = () -> {};

        Copy(Failover.Attempt<Endpoint> turn) {
            this.turn = turn;
        }
    }

    Copies(CallContext context, Request request, Listener listener) {
        this.context = context;
        this.request = request;
        this.listener = listener;
    }

    /**
     * Sends a copy to the port of {@code turn}, unless an earlier copy stands for it.
     *
     * @param quietNs how long the answer may take before it is worth a keep-alive
     */
    void send(Failover.Attempt<Endpoint> turn, long quietNs, long nowNs) {
        final Endpoint port = turn.member();
        final Copy earlier = inTransitTo(port);
        if (earlier != null) { // it stands for this copy, so it counts as the newest
            earlier.turn = turn;
            open.remove(earlier);
            open.add(earlier);
            return;
        }
        final KeepAliveSender.Wait unanswered = waitFor(port);
        if (unanswered != null) {
            if (unanswered.wouldRunCopy(nowNs)) {
                return;
            }
            owed.remove(unanswered);
        }
        if (open.size() >= MAX_OPEN) {
            giveUpOldest();
        }
        if (request.isForAnyMember()) {
            owed.add(context.keepAlives().add(port, request.number(), quietNs, listener::onDoubt, nowNs));
            transmit(new Copy(turn), owed.getLast(), nowNs);
        } else {
            transmit(new Copy(turn), null, nowNs);
        }
    }

    private void transmit(Copy copy, KeepAliveSender.@Nullable Wait wait, long nowNs) {
        unrefused++;
        final Endpoint port = copy.turn.member();
        copy.attempt = context.wire().send(port, context.envelopes().write(request, port, nowNs), answer -> {
            if (wait != null) {
                settle(wait);
            }
            final boolean hasSucceeded = listener.onAnswer(copy.turn, answer);
            if (wait != null && hasSucceeded) {
                wait.onServed(context.timers().nowNs());
            }
        });
        open.add(copy);
    }

    /** Notes that an answer proves one copy to be without effect. */
    void onNoEffect() {
        unrefused--;
    }

    boolean mayHaveEffect() {
        return unrefused > 0;
    }

    boolean isEmpty() {
        return open.isEmpty() && owed.isEmpty();
    }

    boolean isAnswerOwed() {
        return !owed.isEmpty();
    }

    /** Returns how much longer the ports' word makes another copy needless; zero or less once it has run out. */
    long vouchedNs(long nowNs) {
        long vouchedNs = Long.MIN_VALUE;
        for (int i = 0; i < owed.size(); i++) {
            final KeepAliveSender.Wait wait = owed.get(i);
            vouchedNs = Math.max(vouchedNs, wait.vouchedNs(nowNs));
            vouchedNs = Math.max(vouchedNs, wait.queuedNs(nowNs));
            if (request.policy().waitsForBacklog()) {
                vouchedNs = Math.max(vouchedNs, wait.backlogNs(nowNs));
            }
            // A keep-alive queues behind long answers too, and another member may have dropped the replies.
            if (request.policy().isOfStream() && wait.awaitsKeepAlive(nowNs) && mayBeQueued(wait)) {
                vouchedNs = Math.max(vouchedNs, context.transferCheckNs());
            }
        }
        return vouchedNs;
    }

    /** Returns a port that vouches for the request. */
    Optional<Endpoint> portAtWork(long nowNs) {
        return owed.stream().filter(wait -> wait.vouchedNs(nowNs) > 0).map(KeepAliveSender.Wait::port).findFirst();
    }

    /** Returns whether {@code port} has the request and says that it lacks a leader, which explains its silence. */
    boolean isHeldWithoutLeader(Endpoint port, long nowNs) {
        final KeepAliveSender.Wait wait = waitFor(port);
        return inTransitTo(port) == null && wait != null && wait.lacksLeader() && !wait.awaitsKeepAlive(nowNs);
    }

    /** Returns whether a long message is on its way to or from a port that owes an answer. */
    boolean isOwingPortTransferring() {
        return owed.stream().anyMatch(wait -> context.wire().isTransferring(wait.port()));
    }

    /** Returns whether a port with a leader owes an answer, which may be queued behind a long message. */
    boolean mayBeQueued() {
        return !owed.isEmpty() && owed.stream().anyMatch(this::mayBeQueued);
    }

    private boolean mayBeQueued(KeepAliveSender.Wait wait) {
        return !wait.lacksLeader() && context.wire().isTransferring(wait.port());
    }

    /** Stops waiting for a port that closes, and reports the turn of each copy there. */
    void leave(Endpoint port, Consumer<Failover.Attempt<Endpoint>> onLeft) {
        for (final Copy copy : open) {
            if (copy.turn.member().equals(port)) {
                Optional.ofNullable(waitFor(port)).ifPresent(this::settle);
                onLeft.accept(copy.turn);
            }
        }
    }

    /** Ends all waits, and takes the copies back from the wire unless {@code keepsSending}. */
    void release(boolean keepsSending) {
        if (!keepsSending) {
            open.forEach(copy -> copy.attempt.giveUp());
        }
        open.clear();
        owed.forEach(KeepAliveSender.Wait::leave);
        owed.clear();
    }

    /** Asserts invariants 5 to 7 of {@link Call}. Returns true, so that the call can stand in an assertion. */
    boolean checkInvariants() {
        for (int i = 0; i < owed.size(); i++) {
            assert waitFor(owed.get(i).port()) == owed.get(i) : "a port owes one answer at most";
        }
        assert request.isForAnyMember() || owed.isEmpty() : "a request for one member causes no keep-alives";
        assert unrefused >= owed.size() : "a copy whose answer is owed may have an effect";
        return true;
    }

    private void settle(KeepAliveSender.Wait wait) {
        wait.onAnswered();
        owed.remove(wait);
    }

    private KeepAliveSender.@Nullable Wait waitFor(Endpoint port) {
        for (int i = 0; i < owed.size(); i++) {
            if (owed.get(i).port().equals(port)) {
                return owed.get(i);
            }
        }
        return null;
    }

    private @Nullable Copy inTransitTo(Endpoint port) {
        for (final Copy copy : open) {
            if (copy.turn.member().equals(port) && copy.attempt.isInTransit()) {
                return copy;
            }
        }
        return null;
    }

    private void giveUpOldest() {
        for (final Iterator<Copy> each = open.iterator(); each.hasNext();) {
            final Wire.Attempt attempt = each.next().attempt;
            if (!attempt.isInTransit()) {
                each.remove();
                attempt.giveUp();
                return;
            }
        }
    }
}
