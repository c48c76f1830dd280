package io.balsa.raft;

import java.util.concurrent.TimeUnit;

/** Moves the clock by which a node holds back its warnings of silent peers. */
public final class NoticeClock {
    private static final long HELD_NS = TimeUnit.SECONDS.toNanos(3);

    private NoticeClock() {
    }

    /** Stops the clock just before the earliest possible notice is due. */
    public static void stop(RaftNode<?> node) {
        node.runner().shiftNoticeClock(nowNs -> HELD_NS - 1);
    }

    /** Sets the clock ahead by the time for which notices are held. */
    public static void advance(RaftNode<?> node) {
        node.runner().shiftNoticeClock(nowNs -> nowNs + HELD_NS);
    }
}
