package io.balsa.raft.internal.status;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.DurationRecorder;
import io.balsa.raft.spi.Durations;
import org.HdrHistogram.Histogram;

/**
 * Times the stages of a commit by sampling. It traces one command at a time, and then the next one that is offered. A
 * traced command costs a few clock reads, the others cost none, and nothing is allocated.
 *
 * <p>Percentiles cover a window of ten seconds, or the time since a {@link #restart}. It belongs to the loop, unless a
 * method says otherwise.
 */
public final class Stages {
    /** The default number of significant digits in the percentiles. */
    public static final int DIGITS = 2;

    private static final long WINDOW_NS = 10_000_000_000L;
    private static final long MAX_NS = 60_000_000_000L;
    private static final long NOT_YET = -1;
    private static final Stage[] STAGES = Stage.values();

    /** The stages, in the order in which a command passes them. */
    enum Stage {
        /** From the caller's offer until the loop has appended the command. */
        QUEUE,
        /** From the append until the entry is handed to the transport. */
        SEND,
        /** From the append until the entry is durable on the leader. This overlaps with {@code COMMIT}. */
        FORCE,
        /** From the append until it is committed. */
        COMMIT,
        /** From the commit until the state machine has executed it. */
        APPLY,
        /** From the execution until the caller is answered. */
        ANSWER,
        /** From the caller's offer until its answer. */
        TOTAL,
        /** On a follower, from the append until the entry is durable. */
        FOLLOWER_FORCE
    }

    private final LongSupplier clock;
    private final Histogram[] current;
    private final Histogram[] previous;
    private final DurationRecorder[] totals;
    private long windowNs;

    private volatile boolean wantsSample = true;
    private volatile boolean restarting;
    private long index;
    private boolean follower;
    private long offeredNs;
    private long appendedNs;
    private long sentNs;
    private long forcedNs;
    private long committedNs;
    private boolean answered;

    /** {@code clock} is the node's clock, in nanoseconds. */
    public Stages(LongSupplier clock) {
        this(clock, DIGITS);
    }

    public Stages(LongSupplier clock, int digits) {
        this(clock, STAGES.length, digits);
    }

    private Stages(LongSupplier clock, int measured, int digits) {
        this.clock = clock;
        current = histograms(measured, digits);
        previous = histograms(measured, digits);
        totals = new DurationRecorder[measured];
        Arrays.setAll(totals, stage -> new DurationRecorder());
    }

    /** Returns an instance that measures nothing, for a node that has no clock to read within a cycle. */
    public static Stages withoutClock() {
        return new Stages(() -> 0, 0, DIGITS);
    }

    private static Histogram[] histograms(int count, int digits) {
        final Histogram[] each = new Histogram[count];
        for (int i = 0; i < each.length; i++) {
            each[i] = new Histogram(MAX_NS, digits);
        }
        return each;
    }

    /** Returns the time if the command now offered may be traced, or else {@link #NOT_YET}. Any thread may call it. */
    public long stamp() {
        if (!wantsSample) {
            return NOT_YET;
        }
        wantsSample = false; // or each command offered before the loop sees this one would read the clock
        return clock.getAsLong();
    }

    /** Starts to trace an appended command, if it has a {@link #stamp} and no trace is under way. */
    public void appended(long atIndex, long stamp) {
        if (index == 0 && stamp != NOT_YET) {
            beginTrace(atIndex, false);
            offeredNs = stamp;
            record(Stage.QUEUE, appendedNs - stamp);
        } else if (index == 0 && !wantsSample) {
            wantsSample = true; // the command with the stamp may have been refused
        }
    }

    /** Starts to trace an entry that this follower has appended, unless a trace is under way. */
    public void received(long atIndex) {
        if (index == 0) {
            beginTrace(atIndex, true);
        }
    }

    private void beginTrace(long atIndex, boolean sentByLeader) {
        wantsSample = false;
        index = atIndex;
        follower = sentByLeader;
        appendedNs = clock.getAsLong();
        sentNs = NOT_YET;
        forcedNs = NOT_YET;
        committedNs = NOT_YET;
        answered = false;
    }

    /** Notes that the entries appended in this cycle were sent. */
    public void sent() {
        if (index != 0 && !follower && sentNs == NOT_YET) {
            sentNs = clock.getAsLong();
            record(Stage.SEND, sentNs - appendedNs);
        }
    }

    /** Notes that this member's log is durable up to {@code persistedIndex}. */
    public void forced(long persistedIndex) {
        if (index != 0 && forcedNs == NOT_YET && persistedIndex >= index) {
            forcedNs = clock.getAsLong();
            record(follower ? Stage.FOLLOWER_FORCE : Stage.FORCE, forcedNs - appendedNs);
            if (follower || answered) {
                end();
            }
        }
    }

    public void committed(long commitIndex) {
        if (index != 0 && !follower && committedNs == NOT_YET && commitIndex >= index) {
            committedNs = clock.getAsLong();
            record(Stage.COMMIT, committedNs - appendedNs);
        }
    }

    /**
     * Returns whether this command is traced. If so, call {@link #applied} before its answer and {@link #answered}
     * after it.
     */
    public boolean follows(long atIndex) {
        return atIndex == index && !follower;
    }

    /** Returns when the command was applied, to be handed to {@link #answered}. */
    public long applied() {
        final long nowNs = clock.getAsLong();
        record(Stage.APPLY, nowNs - committedNs);
        return nowNs;
    }

    public void answered(long appliedNs) {
        final long nowNs = clock.getAsLong();
        record(Stage.ANSWER, nowNs - appliedNs);
        record(Stage.TOTAL, nowNs - offeredNs);
        answered = true;
        if (forcedNs != NOT_YET) {
            end();
        }
    }

    /** Ends the trace. A change of leader must call it too, since the traced command may then never complete. */
    public void end() {
        index = 0;
        wantsSample = true;
    }

    @SuppressWarnings("EnumOrdinal") // the arrays are made from the same enum
    private void record(Stage stage, long tookNs) {
        if (stage.ordinal() < current.length) {
            current[stage.ordinal()].recordValue(Math.clamp(tookNs, 0, MAX_NS));
            totals[stage.ordinal()].record(tookNs);
        }
    }

    /** Begins a new window if one is due. The loop calls it at intervals. */
    public void roll(long nowNs) {
        if (restarting) {
            restarting = false;
            windowNs = nowNs;
            for (int i = 0; i < current.length; i++) {
                current[i].reset();
                previous[i].reset();
            }
        } else if (nowNs - windowNs >= WINDOW_NS) {
            windowNs = nowNs;
            for (int i = 0; i < current.length; i++) {
                final Histogram over = current[i];
                current[i] = previous[i];
                current[i].reset();
                previous[i] = over;
            }
        }
    }

    /** Makes the next {@link #roll} discard the percentiles. Any thread may call it. */
    public void restart() {
        restarting = true;
    }

    /**
     * Returns each stage's percentiles from the last complete window, or from the present one if the last has no
     * samples. Stages without samples are left out.
     */
    public List<RaftStatus.Stage> status() {
        if (previous.length == 0) {
            return List.of();
        }
        final List<RaftStatus.Stage> stages = new ArrayList<>();
        for (int i = 0; i < previous.length; i++) {
            final Histogram of = previous[i].getTotalCount() > 0 ? previous[i] : current[i];
            if (of.getTotalCount() > 0) {
                stages.add(new RaftStatus.Stage(STAGES[i].name().toLowerCase(Locale.ROOT), of.getTotalCount(),
                    of.getValueAtPercentile(50), of.getValueAtPercentile(99), of.getMaxValue()));
            }
        }
        return List.copyOf(stages);
    }

    /** Returns the durations of each stage since the node started, regardless of any {@link #restart}. */
    public Map<String, Durations> totals() {
        final Map<String, Durations> byName = new LinkedHashMap<>();
        for (int i = 0; i < totals.length; i++) {
            byName.put(STAGES[i].name().toLowerCase(Locale.ROOT), totals[i].read());
        }
        return Collections.unmodifiableMap(byName);
    }
}
