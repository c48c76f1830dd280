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
 * Times the stages of a commit. One command at a time is followed on its way, and the next one that is offered once its
 * way has ended: that costs a few readings of the clock for each, none for the commands in between, and no allocation.
 * Figures are of windows of ten seconds, or since a {@link #restart}; belongs to the loop, except where it says
 * otherwise.
 */
public final class Stages {
    /** The significant digits of the percentiles, by default. */
    public static final int DIGITS = 2;

    private static final long WINDOW_NS = 10_000_000_000L;
    private static final long MAX_NS = 60_000_000_000L;
    private static final long NOT_YET = -1;
    private static final Stage[] STAGES = Stage.values();

    /** The stages, in the order of a command's way. */
    enum Stage {
        /** From the caller to the loop. */
        QUEUE,
        /** Into the log's memory, and to the network. */
        SEND,
        /** From the append until this server's own disk has it: beside the quorum, not before it. */
        FORCE,
        /** From the append until it is committed. */
        COMMIT,
        /** From there until the state machine has executed it. */
        APPLY,
        /** Telling the caller. */
        ANSWER,
        /** From the caller to the caller. */
        TOTAL,
        /** On a follower, from an entry's arrival until its disk has it. */
        FOLLOWER_FORCE
    }

    private final LongSupplier clock;
    private final Histogram[] filling;
    private final Histogram[] shown;
    private final DurationRecorder[] totals;
    private long windowNs;

    private volatile boolean wanting = true;
    private volatile boolean restarting;
    private long index;
    private boolean follower;
    private long offeredNs;
    private long appendedNs;
    private long sentNs;
    private long forcedNs;
    private long committedNs;
    private boolean answered;

    /** @param clock of the node, in nanoseconds */
    public Stages(LongSupplier clock) {
        this(clock, DIGITS);
    }

    public Stages(LongSupplier clock, int digits) {
        this(clock, STAGES.length, digits);
    }

    private Stages(LongSupplier clock, int measured, int digits) {
        this.clock = clock;
        filling = histograms(measured, digits);
        shown = histograms(measured, digits);
        totals = new DurationRecorder[measured];
        Arrays.setAll(totals, stage -> new DurationRecorder());
    }

    /** Measures nothing, for a node that has no clock to read within a cycle. */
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

    /** The time if the command that is offered now may be followed, else {@link #NOT_YET}. Any thread. */
    public long stamp() {
        if (!wanting) {
            return NOT_YET;
        }
        wanting = false; // or all that are offered before the loop sees this one would read the clock
        return clock.getAsLong();
    }

    /** A command that was offered at {@code stamp} has been appended. */
    public void appended(long atIndex, long stamp) {
        if (index == 0 && stamp != NOT_YET) {
            follow(atIndex, false);
            offeredNs = stamp;
            record(Stage.QUEUE, appendedNs - stamp);
        } else if (index == 0 && !wanting) {
            wanting = true; // the command with the stamp may have been refused
        }
    }

    /** An entry that a leader sent has been appended. */
    public void received(long atIndex) {
        if (index == 0) {
            follow(atIndex, true);
        }
    }

    private void follow(long atIndex, boolean sentByLeader) {
        wanting = false;
        index = atIndex;
        follower = sentByLeader;
        appendedNs = clock.getAsLong();
        sentNs = NOT_YET;
        forcedNs = NOT_YET;
        committedNs = NOT_YET;
        answered = false;
    }

    /** What was appended in this cycle is on its way. */
    public void sent() {
        if (index != 0 && !follower && sentNs == NOT_YET) {
            sentNs = clock.getAsLong();
            record(Stage.SEND, sentNs - appendedNs);
        }
    }

    /** This server's disk has everything up to here. */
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

    /** Whether the command at this index is followed: then its caller is told between {@link #applied} and the next. */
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

    /** Nobody leads any more, or another does: what was followed may never end. */
    public void end() {
        index = 0;
        wanting = true;
    }

    @SuppressWarnings("EnumOrdinal") // the arrays are made from the same enum
    private void record(Stage stage, long tookNs) {
        if (stage.ordinal() < filling.length) {
            filling[stage.ordinal()].recordValue(Math.clamp(tookNs, 0, MAX_NS));
            totals[stage.ordinal()].record(tookNs);
        }
    }

    /** Once in a while, with the cycle's time. */
    public void roll(long nowNs) {
        if (restarting) {
            restarting = false;
            windowNs = nowNs;
            for (int i = 0; i < filling.length; i++) {
                filling[i].reset();
                shown[i].reset();
            }
        } else if (nowNs - windowNs >= WINDOW_NS) {
            windowNs = nowNs;
            for (int i = 0; i < filling.length; i++) {
                final Histogram over = filling[i];
                filling[i] = shown[i];
                filling[i].reset();
                shown[i] = over;
            }
        }
    }

    /** Forgets what was seen so far, soon. Any thread. */
    public void restart() {
        restarting = true;
    }

    /** Of the last window that is over, or of the present one while there is none; without stages that saw nothing. */
    public List<RaftStatus.Stage> status() {
        if (shown.length == 0) {
            return List.of();
        }
        final List<RaftStatus.Stage> stages = new ArrayList<>();
        for (int i = 0; i < shown.length; i++) {
            final Histogram of = shown[i].getTotalCount() > 0 ? shown[i] : filling[i];
            if (of.getTotalCount() > 0) {
                stages.add(new RaftStatus.Stage(STAGES[i].name().toLowerCase(Locale.ROOT), of.getTotalCount(),
                    of.getValueAtPercentile(50), of.getValueAtPercentile(99), of.getMaxValue()));
            }
        }
        return stages;
    }

    /** Returns the durations of each stage since the node started, whatever {@link #restart} did. */
    public Map<String, Durations> totals() {
        final Map<String, Durations> byName = new LinkedHashMap<>();
        for (int i = 0; i < totals.length; i++) {
            byName.put(STAGES[i].name().toLowerCase(Locale.ROOT), totals[i].read());
        }
        return Collections.unmodifiableMap(byName);
    }
}
