package io.balsa.client.internal.caller;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a group at its <i>candidates</i>: the ports that the client has learned only through other groups. They
 * all get a probe at once, and get requests only after they have answered for the group. So a silent candidate
 * lengthens no failover, and makes no command unknown. For one thread at a time.
 */
final class CandidateSearch {
    /**
     * A candidate counts as silent after this long, which includes making its connection. So a request that all own
     * ports have refused waits this long at most before it fails.
     */
    static final long PATIENCE_NS = 3 * PortAnswer.DEFAULT_TIMEOUT_NS;
    /** A probe stays open this long, and an outage causes one search in this time. */
    static final long INTERVAL_NS = 3_000_000_000L;
    /**
     * A group that the client has reached before gets this many election timeouts to elect a leader before a search
     * begins. At its first use it gets one, or none if the port that is asked is known to be silent.
     */
    private static final int ELECTION_TIMEOUTS = 4;
    private static final long NEVER = Long.MAX_VALUE;

    private final Wire wire;
    private final Timers timers;
    private final KnownPorts ports;
    private final SharedPorts shared;
    private final Envelopes envelopes;
    private final Runnable onProgress;
    private final BiConsumer<Endpoint, Result> onDeleted;
    private final Map<Endpoint, Probe> probes = new LinkedHashMap<>();
    /** The time of the first turn since a port last served the group or knew its leader. */
    private long lostNs = NEVER;
    private long nextSearchNs;
    /** The own port that last answered for the group. Without a leader it pins no id, but it outranks candidates. */
    private @Nullable Endpoint claimant;
    private long claimedId;
    /** The candidate that last answered that it lacks the group, since any port answered for the group. */
    private @Nullable Endpoint lacking;

    /** Takes what runs when a candidate has answered or counts as silent, and what takes its tombstone. */
    CandidateSearch(Wire wire, Timers timers, KnownPorts ports, SharedPorts shared, Envelopes envelopes,
                    Runnable onProgress, BiConsumer<Endpoint, Result> onDeleted) {
        this.wire = wire;
        this.timers = timers;
        this.ports = ports;
        this.shared = shared;
        this.envelopes = envelopes;
        this.onProgress = onProgress;
        this.onDeleted = onDeleted;
    }

    /** Notes that a request goes to one of the group's own ports, and searches if those have failed for too long. */
    void onTurn(Endpoint port, long nowNs) {
        lostNs = Math.min(lostNs, nowNs);
        final int timeouts = envelopes.clusterId().isPresent() ? ELECTION_TIMEOUTS : shared.isSilent(port) ? 0 : 1;
        if (nowNs - lostNs >= timeouts * ports.electionTimeoutNs() && nowNs >= nextSearchNs) {
            begin(nowNs);
        }
    }

    /** Takes an answer of one of the group's own ports. */
    void onAnswer(Endpoint port, PortAnswer answer, long nowNs) {
        noteClaim(port, answer);
        if (answer.role() != PortAnswer.Role.LEADERLESS || answer.result().status() == Result.Status.DONE) {
            lostNs = NEVER;
        } else if (answer.result().status() == Result.Status.NOT_HERE && nowNs >= nextSearchNs
            && ports.isAdvertised(port)) { // the group may have moved, and the last refusal awaits no candidate
            begin(nowNs);
        }
    }

    /** Notes for which cluster one of the group's own ports answers, if for any. */
    void noteClaim(Endpoint port, PortAnswer answer) {
        if (answer.namesGroup()) {
            claimant = port;
            lacking = null;
            claimedId = answer.clusterId();
        } else if (port.equals(claimant)) {
            claimant = null;
        }
    }

    /** Probes each candidate that has no open probe, unless the group's own ports reach it. */
    void begin(long nowNs) {
        if (lostNs != NEVER) {
            nextSearchNs = nowNs + INTERVAL_NS;
            ports.candidates().forEach(port -> probes.computeIfAbsent(port, Probe::new));
        }
    }

    /**
     * Returns whether a request that all own ports have refused should wait for a candidate that is not yet silent.
     * At the group's first use those refusals prove nothing, and the end of a stream cannot be undone.
     */
    boolean isWorthWaiting(Request request) {
        return (envelopes.clusterId().isEmpty() || request.policy().isOfStream())
            && probes.values().stream().anyMatch(probe -> !probe.isLate && !shared.isSilent(probe.port));
    }

    /** Returns a candidate that lacks the group, unless the client has reached the group and so has its right name. */
    Optional<Endpoint> candidateWithoutGroup() {
        return envelopes.clusterId().isPresent() || claimant != null ? Optional.empty() : Optional.ofNullable(lacking);
    }

    void end() {
        List.copyOf(probes.values()).forEach(Probe::close);
    }

    private final class Probe {
        private final Endpoint port;
        private final Timers.Timer timer = timers.newTimer(this::onDue);
        private final Wire.Attempt attempt;
        private boolean isLate;

        Probe(Endpoint port) {
            this.port = port;
            timer.setAfter(PATIENCE_NS);
            attempt = wire.send(port, envelopes.writeProbe(), this::read);
        }

        private void onDue() {
            if (isLate) {
                close();
            } else {
                isLate = true;
                timer.setAfter(INTERVAL_NS - PATIENCE_NS);
                shared.onSilent(port);
                onProgress.run();
            }
        }

        private void read(byte[] bytes) {
            close();
            shared.onHeard(port);
            final PortAnswer answer = envelopes.readProbe(bytes,
                claimant == null || shared.isSilent(claimant) ? OptionalLong.empty() : OptionalLong.of(claimedId));
            if (envelopes.isOwnTombstone(answer)) {
                onDeleted.accept(port, answer.result());
            } else if (answer.namesGroup()) {
                lacking = null;
                ports.onFound(port, timers.nowNs());
            } else if (answer.result().status() == Result.Status.NOT_HERE) {
                lacking = port;
            }
            onProgress.run();
        }

        private void close() {
            probes.remove(port, this);
            timer.cancel();
            attempt.giveUp();
        }
    }
}
