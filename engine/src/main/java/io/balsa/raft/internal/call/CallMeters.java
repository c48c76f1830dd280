package io.balsa.raft.internal.call;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.call.ReadAges;
import io.balsa.raft.spi.DurationRecorder;

/**
 * Counts the outcomes of commands and reads, and times one read at a time. Any thread may call {@code rejected} and
 * {@code readRefused}, and {@code submitted} for a rejection; only the loop thread makes the other calls.
 */
public final class CallMeters {
    private final LongSupplier clock;
    private final Map<Outcome.Reason, AtomicLong> rejected = new EnumMap<>(Outcome.Reason.class);
    private final AtomicLong readsRefused = new AtomicLong();
    private final DurationRecorder linearizable = new DurationRecorder();
    private final DurationRecorder bounded = new DurationRecorder();
    private long committed;
    private long indeterminate;
    private long reads;
    private int timedSlot = Slots.NONE;
    private boolean timedIsBounded;
    private long askedNs;

    public CallMeters(LongSupplier clock) {
        this.clock = clock;
        for (final Outcome.Reason reason : Outcome.Reason.values()) {
            rejected.put(reason, new AtomicLong());
        }
    }

    void committed() {
        committed++;
    }

    void rejected(Outcome.Reason reason) {
        rejected.get(reason).incrementAndGet();
    }

    void indeterminate() {
        indeterminate++;
    }

    /** Counts the outcome of a submission as that of a command. */
    public void submitted(SubmitOutcome<?> outcome) {
        if (outcome instanceof SubmitOutcome.Rejected<?> refused) {
            rejected(switch (refused.reason()) {
                case NO_LEADER, NOT_UPGRADED, INTERRUPTED -> Outcome.Reason.NOT_LEADER; // it reached no leader
                case OVERLOADED -> Outcome.Reason.OVERLOADED;
                case TOO_LARGE -> Outcome.Reason.TOO_LARGE;
                case DISK_FULL -> Outcome.Reason.DISK_FULL;
                case STOPPED -> Outcome.Reason.STOPPED;
            });
        } else if (outcome instanceof SubmitOutcome.Applied) {
            committed();
        } else {
            indeterminate();
        }
    }

    /**
     * Starts timing the read in this {@linkplain Slots slot}, unless it is a stale read or another read is being timed.
     * {@code maxAgeNs} is how old the state may be: 0 for a linearizable read, and more for a bounded one.
     */
    void readAsked(int slot, long maxAgeNs) {
        if (timedSlot == Slots.NONE && maxAgeNs != ReadAges.STALE) {
            timedSlot = slot;
            timedIsBounded = maxAgeNs > 0;
            askedNs = clock.getAsLong();
        }
    }

    void readable(int slot) {
        reads++;
        if (slot == timedSlot) {
            timedSlot = Slots.NONE;
            (timedIsBounded ? bounded : linearizable).record(clock.getAsLong() - askedNs);
        }
    }

    void notReadable(int slot) {
        readRefused();
        if (slot == timedSlot) {
            timedSlot = Slots.NONE;
        }
    }

    void readRefused() {
        readsRefused.incrementAndGet();
    }

    /**
     * Returns the current metrics, with {@code pending} as the number of outstanding calls. The counts are totals, and
     * are not reset.
     */
    public RaftMetrics.Calls read(int pending) {
        final Map<Outcome.Reason, Long> reasons = new EnumMap<>(Outcome.Reason.class);
        rejected.forEach((reason, count) -> reasons.put(reason, count.get()));
        return new RaftMetrics.Calls(pending, committed, Collections.unmodifiableMap(reasons), indeterminate, reads,
            readsRefused.get(), linearizable.read(), bounded.read());
    }
}
