package io.balsa.aeron.internal.driver;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.aeron.internal.Timeouts;

/**
 * Decides whether one address gets runs, by trying single datagrams when runs meet trouble. Some kernels, cards and
 * tunnels lose offloaded writes without an error. The state belongs to the address, and outlives its sockets.
 *
 * <p>A <i>trial</i> begins with a {@link Symptom}, and is a <i>cure</i> if the symptom ends with the offload. A peer
 * that returns from a pause looks cured too. So runs resume after a trial, and the offload is blamed only after
 * {@link #PROOF} cures in a row.
 *
 * <p>Loss is measured by retransmissions, which works with receivers of every version. Only long datagrams count, since
 * runs consist of them and a path may lose them for their length alone.
 */
final class OffloadTrial {
    /** Ten status messages of a stream in use, and about seven of an idle peer. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int PROOF = 3;
    /** An answer that takes longer after the offload's end comes from a peer that was away. */
    private static final long CURE_NS = TimeUnit.SECONDS.toNanos(1);
    /** The time in which a lost datagram is expected to be sent again. */
    private static final long REPAIR_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A receiver that hears nothing still answers until it drops the connection. */
    private static final long PROBATION_NS = Timeouts.IMAGE_NS + Timeouts.CONNECTION_NS;
    /** Fewer retransmissions than this may be chance. */
    private static final int MIN_REPEATS = 16;
    /** Runs are suspect if one in this many of their datagrams is repeated, and a cure divides the loss by it. */
    private static final int LOSS_RATIO = 4;

    /** Names the trouble that begins a trial. */
    enum Symptom {
        /** The peer has stopped answering. Each new attempt may cost an election, so the pause is long. */
        SILENCE(TimeUnit.HOURS.toNanos(1)),
        /** The peer answers, but misses much of the runs. */
        LOSS(RunWriter.PAUSE_NS);

        /** How long datagrams go singly once the offload is blamed. */
        final long pauseNs;

        Symptom(long pauseNs) {
            this.pauseNs = pauseNs;
        }
    }

    private enum State {
        /** Runs are allowed, and the socket has yet to send one. */
        READY,
        /** The socket has sent runs, so its option is set. */
        RUNNING,
        /** Datagrams go singly until the silent peer answers. */
        AWAITING_ANSWER,
        /** Datagrams go singly, and retransmissions still stem from the runs. */
        REPAIRING,
        /** Datagrams go singly until their loss can be compared with {@code lossWithRuns}. */
        COMPARING,
        /** Datagrams go singly for {@code pauseNs}. */
        PAUSED
    }

    private final Consumer<Symptom> onBlame;
    private State state = State.READY;
    private long enteredNs;
    private long answeredNs;
    private long pauseNs;
    /** The trials for silence since runs last passed their probation. */
    private int silences;
    private int cures;
    private double lossWithRuns;

    // The current sample of long datagrams.
    private long sent;
    private long repeated;
    private long sentInRuns;
    private long firstRunNs;

    OffloadTrial(Consumer<Symptom> onBlame) {
        this.onBlame = onBlame;
    }

    boolean allowsRuns() {
        return state == State.READY || state == State.RUNNING;
    }

    /** Notes a new socket. It begins without the option, so its silence has other causes. */
    void onNewSocket(long nowNs) {
        if (state == State.RUNNING) {
            enter(State.READY, nowNs);
        }
    }

    /** Counts a long datagram, whether it goes singly or in a run. */
    void onLongDatagram(boolean isRepeat) {
        sent++;
        if (isRepeat) {
            repeated++;
        }
    }

    /** Notes that the kernel has taken a run with this many long datagrams. */
    void onRun(int datagrams, long nowNs) {
        if (state == State.READY) {
            enter(State.RUNNING, nowNs);
            answeredNs = nowNs;
        }
        if (sentInRuns == 0) {
            firstRunNs = nowNs;
            sent = datagrams;
            repeated = 0;
        }
        sentInRuns += datagrams;
    }

    /** Notes a sign that the peer hears this sender. */
    void onAnswer(long nowNs) {
        answeredNs = nowNs;
        if (state == State.AWAITING_ANSWER) {
            conclude(Symptom.SILENCE, nowNs - enteredNs <= CURE_NS, nowNs);
        }
    }

    /** Makes the change of state that is due, if any. */
    void advance(long nowNs) {
        final long elapsedNs = nowNs - enteredNs;
        switch (state) {
            case RUNNING -> watchRuns(nowNs);
            case REPAIRING -> {
                if (elapsedNs >= REPAIR_NS) {
                    enter(State.COMPARING, nowNs);
                }
            }
            case COMPARING -> {
                final double expectedRepeats = lossWithRuns * (double) sent;
                if (elapsedNs >= REPAIR_NS && expectedRepeats >= MIN_REPEATS) {
                    conclude(Symptom.LOSS, (double) repeated * LOSS_RATIO < expectedRepeats, nowNs);
                }
            }
            case PAUSED -> {
                if (elapsedNs >= pauseNs) {
                    enter(State.READY, nowNs);
                }
            }
            case READY, AWAITING_ANSWER -> {
                // only a run or an answer ends these
            }
        }
    }

    private void watchRuns(long nowNs) {
        if (nowNs - answeredNs >= SILENCE_NS) {
            silences++;
            enter(State.AWAITING_ANSWER, nowNs);
        } else if (sentInRuns > 0 && repeated * LOSS_RATIO >= sentInRuns) {
            if (repeated >= MIN_REPEATS && nowNs - firstRunNs >= REPAIR_NS) {
                lossWithRuns = (double) repeated / (double) sent;
                enter(State.REPAIRING, nowNs);
            }
        } else {
            if (answeredNs - enteredNs >= PROBATION_NS) {
                silences = 0;
                cures = 0;
            }
            if (nowNs - firstRunNs >= REPAIR_NS) {
                sentInRuns = 0; // the next run begins a new sample
            }
        }
    }

    private void conclude(Symptom symptom, boolean isCured, long nowNs) {
        cures = isCured ? cures + 1 : 0;
        if (cures >= PROOF) {
            pauseNs = symptom.pauseNs;
            onBlame.accept(symptom);
        } else if (symptom == Symptom.SILENCE) {
            // Runs that silence follows again and again are too costly to repeat at once, even without proof.
            pauseNs = silences > PROOF ? RunWriter.PAUSE_NS : REPAIR_NS;
        } else {
            pauseNs = 0;
        }
        enter(State.PAUSED, nowNs);
    }

    private void enter(State next, long nowNs) {
        state = next;
        enteredNs = nowNs;
        sent = 0;
        repeated = 0;
        sentInRuns = 0;
    }
}
