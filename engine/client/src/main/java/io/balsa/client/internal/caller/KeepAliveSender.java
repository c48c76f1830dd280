package io.balsa.client.internal.caller;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.Result;

/**
 * Sends keep-alives to each port where requests of a client wait: one exchange tells the port which of them are still
 * wanted, and the client which of them are under way. Requests that are answered promptly cause none. For one thread at
 * a time.
 */
final class KeepAliveSender {
    /** While requests wait, a port gets so many keep-alives in an election timeout. */
    private static final int SENDS_PER_TIMEOUT = 4;
    /** While callers leave, it gets so many at most. */
    private static final int MAX_SENDS_PER_TIMEOUT = 32;
    /** So many keep-alives at one port may still be answered. */
    private static final int MAX_OPEN = 8;
    /** The same bound during a transfer, when their answers may be queued for many election timeouts. */
    private static final int MAX_OPEN_IN_TRANSFER = 20 * SENDS_PER_TIMEOUT;
    /** One sending is relied on for so many election timeouts at most: a member's state machine may hang. */
    private static final int MAX_TIMEOUTS = 100;
    /** The same bound for long timeouts; the link waits longer for an answer. */
    private static final long MAX_NS = 30_000_000_000L;
    /** A live port without keep-alives gets a request again after so many election timeouts; the last one repeats. */
    private static final int[] REPEAT_AFTER = {4, 8, 16};
    /** A busy port gets this long for each request that is ahead of a keep-alive. */
    private static final long NS_PER_REQUEST = 1_000_000;
    /** Bounds how long a backlog can hide a dead port. */
    private static final int MAX_BACKLOG = 4096;

    private final KnownPorts ports;
    private final Timers timers;
    private final Predicate<Endpoint> isTransferring;
    private final Sender sender;
    private final Map<Endpoint, PortWaits> byPort = new LinkedHashMap<>();

    /** Sends a keep-alive as {@link Wire#send} does. */
    @FunctionalInterface
    interface Sender {
        Wire.Attempt send(Endpoint port, byte[] body, Consumer<Result> onResult);
    }

    KeepAliveSender(KnownPorts ports, Timers timers, Predicate<Endpoint> isTransferring, Sender sender) {
        this.ports = ports;
        this.timers = timers;
        this.isTransferring = isTransferring;
        this.sender = sender;
    }

    /**
     * Notes that a request is sent to a port.
     *
     * @param quietNs how long an answer may take before it is worth a keep-alive
     * @param onDoubt called when the port withdraws {@link Wait#vouchedNs}
     */
    Wait add(Endpoint port, long number, long quietNs, Runnable onDoubt, long nowNs) {
        final PortWaits atPort = byPort.computeIfAbsent(port, PortWaits::new);
        final Wait wait = new Wait(atPort, number, quietNs, onDoubt, nowNs);
        final Wait earlier = atPort.waits.put(number, wait);
        wait.repeats = earlier == null ? 0 : Math.min(earlier.repeats + 1, REPEAT_AFTER.length - 1);
        return wait;
    }

    /** Returns whether this port has served or vouched for a request within the last election timeout. */
    boolean isServing(Endpoint port) {
        final PortWaits atPort = byPort.get(port);
        return atPort != null && timers.nowNs() < Math.max(atPort.servingUntilNs, atPort.vouchingUntilNs);
    }

    /** Tells the ports at once of the callers that have left, and sends no more keep-alives. */
    void end() {
        for (final PortWaits atPort : List.copyOf(byPort.values())) {
            if (atPort.hasCallerLeft) {
                atPort.send(timers.nowNs());
            }
            atPort.open.pollLast(); // it stays in the link's queue
            atPort.close();
        }
    }

    /** One request's wait for one port. */
    final class Wait {
        private final PortWaits atPort;
        private final Long number;
        private final long quietNs;
        private final Runnable onDoubt;
        private final long sentNs;
        private final long order;
        private final boolean wasPortSilent;
        private int repeats;
        private long vouchedUntilNs;
        /** Up to here a port without keep-alives has answered without a gap, so it has lost nothing. */
        private long aliveNs;

        private Wait(PortWaits atPort, long number, long quietNs, Runnable onDoubt, long nowNs) {
            this.atPort = atPort;
            this.number = number;
            this.quietNs = quietNs;
            this.onDoubt = onDoubt;
            order = ++atPort.lastOrder;
            wasPortSilent = ports.isSilent(atPort.port);
            sentNs = nowNs;
            aliveNs = nowNs;
        }

        Endpoint port() {
            return atPort.port;
        }

        /** Returns how much longer the request needs no repetition anywhere; zero or less once it does. */
        long vouchedNs(long nowNs) {
            return Math.min(vouchedUntilNs, sentNs + timeouts(MAX_TIMEOUTS)) - nowNs;
        }

        /** Returns how much longer the request counts as queued behind earlier ones, which the port is serving. */
        long queuedNs(long nowNs) {
            return atPort.servedOrder < order ? atPort.servingUntilNs - nowNs : 0;
        }

        /**
         * Returns how much longer the requests sent since the last answered keep-alive explain the port's silence. The
         * next keep-alive queues behind them, and copies of them all would hold up the other ports too.
         */
        long backlogNs(long nowNs) {
            final long backlog = Math.min(atPort.lastOrder - atPort.answeredOrder, atPort.waits.size());
            final boolean isListed = atPort.answeredOrder >= order;
            if (backlog <= 1 || (isListed ? vouchedUntilNs <= atPort.answeredNs : wasPortSilent)) {
                return 0;
            }
            return Math.max(sentNs, atPort.answeredNs) + ports.electionTimeoutNs()
                + Math.min(backlog, MAX_BACKLOG) * NS_PER_REQUEST - nowNs;
        }

        /** Returns whether the port's member was out of touch with a leader at its last keep-alive. */
        boolean lacksLeader() {
            return atPort.lacksLeader;
        }

        /**
         * Returns whether the port's word on this request is outstanding: it has answered no keep-alive from after the
         * sending, or none for half an election timeout. It is false after {@code MAX_TIMEOUTS}.
         */
        boolean awaitsKeepAlive(long nowNs) {
            return (atPort.answeredOrder < order || nowNs - atPort.answeredNs >= ports.electionTimeoutNs() / 2)
                && nowNs - sentNs < timeouts(MAX_TIMEOUTS);
        }

        /** Notes that the port has served this request. */
        void onServed(long nowNs) {
            atPort.servedOrder = order;
            atPort.servingUntilNs = nowNs + ports.electionTimeoutNs();
        }

        /** Returns whether this port likely has the request, and would run a copy as well. */
        boolean wouldRunCopy(long nowNs) {
            return aliveNs > sentNs && nowNs - aliveNs <= ports.electionTimeoutNs()
                && nowNs - sentNs < timeouts(REPEAT_AFTER[repeats]);
        }

        /** Ends the wait, since the port has answered. */
        void onAnswered() {
            atPort.waits.remove(number, this);
        }

        /** Ends the wait, and has the port told so. */
        void leave() {
            if (atPort.waits.remove(number, this) && !atPort.hasCallerLeft) {
                atPort.hasCallerLeft = true;
                atPort.timer.setAfter(
                    atPort.lastSendNs + ports.electionTimeoutNs() / MAX_SENDS_PER_TIMEOUT - timers.nowNs());
            }
        }

        private void onKeepAlive(KeepAlive underWay, long nowNs) {
            if (!underWay.has(number)) { // its answer may be on the way, so the last word runs out by itself
                return;
            }
            if (underWay.vouchNs() > 0) {
                vouchedUntilNs = nowNs + Math.min(underWay.vouchNs(), ports.electionTimeoutNs());
                atPort.vouchingUntilNs = vouchedUntilNs;
            } else if (vouchedUntilNs > nowNs) {
                vouchedUntilNs = 0;
                onDoubt.run();
            }
        }

        private void onAlive(long nowNs) {
            if (nowNs - aliveNs <= ports.electionTimeoutNs()) {
                aliveNs = nowNs;
            }
        }

        private long timeouts(int count) {
            return Math.min(count * ports.electionTimeoutNs(), MAX_NS);
        }
    }

    /** The waits for one port. It exists while its timer runs. */
    private final class PortWaits {
        private final Endpoint port;
        private final Map<Long, Wait> waits = new LinkedHashMap<>();
        private final Deque<Wire.Attempt> open = new ArrayDeque<>();
        private final Timers.Timer timer = timers.newTimer(this::onDue);
        /** Whether a caller has left since the last keep-alive. */
        private boolean hasCallerLeft;
        private boolean lacksLeader;
        private long lastSendNs;
        private long lastOrder;
        /** The {@code lastOrder} at the sending of the keep-alive that was answered last, at {@code answeredNs}. */
        private long answeredOrder;
        private long answeredNs;
        private long servedOrder;
        private long servingUntilNs;
        private long vouchingUntilNs;

        PortWaits(Endpoint port) {
            this.port = port;
            timer.setAfter(ports.electionTimeoutNs() / SENDS_PER_TIMEOUT);
        }

        private void onDue() {
            final boolean isQueued = !open.isEmpty() && open.getLast().isInTransit();
            if (waits.isEmpty() && !hasCallerLeft && !isQueued) {
                close();
                return;
            }
            final long nowNs = timers.nowNs();
            if (!isQueued
                && (hasCallerLeft || waits.values().stream().anyMatch(wait -> nowNs - wait.sentNs >= wait.quietNs))) {
                send(nowNs);
            }
            timer.setAfter(ports.electionTimeoutNs() / SENDS_PER_TIMEOUT);
        }

        /** Sends a keep-alive, and gives up the oldest ones beyond their bound. */
        private void send(long nowNs) {
            hasCallerLeft = false;
            lastSendNs = nowNs;
            final int maxOpen = isTransferring.test(port) ? MAX_OPEN_IN_TRANSFER : MAX_OPEN;
            while (open.size() >= maxOpen) {
                open.remove().giveUp();
            }
            final long order = lastOrder;
            open.add(sender.send(port, KeepAlive.of(0, waits.keySet()).encode(), result -> onResult(result, order)));
        }

        /** Passes the port's answer to all waits. The keep-alive listed those up to {@code order}. */
        private void onResult(Result result, long order) {
            final long nowNs = timers.nowNs();
            answeredOrder = order;
            answeredNs = nowNs;
            if (result.status() != Result.Status.DONE) {
                waits.values().forEach(wait -> wait.onAlive(nowNs));
                return;
            }
            final KeepAlive underWay;
            try {
                underWay = KeepAlive.decode(result.body());
            } catch (MalformedException unreadable) { // counts as silence, so the requests go on to other members
                return;
            }
            lacksLeader = underWay.vouchNs() <= 0;
            List.copyOf(waits.values()).forEach(wait -> wait.onKeepAlive(underWay, nowNs));
        }

        private void close() {
            timer.cancel();
            open.forEach(Wire.Attempt::giveUp);
            byPort.remove(port);
        }
    }
}
