package io.balsa.raft.shared;

import java.util.function.Consumer;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds room on the heap for a member's shutdown. A file or socket whose close has failed midway stays open for good,
 * so the shutdown first waits for the program to free memory. If none comes, as when the member's own state fills the
 * heap, it gets a reserve that the members of the JVM share.
 *
 * <p>A failed force also waits for room, to set its flag before it is reported.
 */
@NullMarked
public final class HeapReserve {
    /** The probes before the reserve is freed. A time would run out in the pauses of the collector alone. */
    private static final int PATIENT_PROBES = 15;
    private static final long PAUSE_NS = 200_000_000;
    private static final int AMPLE_BYTES = 2 << 20;
    private static final int SCANT_BYTES = 16 << 10;
    /** G1 allocates only in free regions, and gives an array a region of its own from half that size. */
    private static final int RESERVE_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 2048, 512 << 10, 16 << 20);

    private static volatile byte @Nullable [] reserve;
    @SuppressWarnings("UnusedVariable") // keeps the compiler from removing the allocation
    private static volatile byte @Nullable [] probe;

    private HeapReserve() {
    }

    /** Sets the reserve aside, unless it is there. Each start of a member or a link calls it. */
    public static void renew() {
        if (reserve == null) {
            reserve = new byte[RESERVE_BYTES];
        }
    }

    /** Replaces a spent reserve once a quarter of the heap is free, for the members that have served on. */
    public static void renewIfAmple() {
        final Runtime jvm = Runtime.getRuntime();
        if (reserve == null && jvm.totalMemory() - jvm.freeMemory() < jvm.maxMemory() / 4 * 3) {
            renew();
        }
    }

    /** Waits until the heap has room, if {@code failure} shows that it was full. */
    public static void awaitRoomAfter(@Nullable Throwable failure) {
        if (failure != null && ThreadGuard.isFullHeap(failure)) {
            while (!seekRoom()) {
                Threads.pause(PAUSE_NS);
            }
        }
    }

    /** Waits until the heap has room. It costs little if the heap is not full. */
    public static void awaitRoom() {
        while (!fits(SCANT_BYTES) && !seekRoom()) {
            Threads.pause(PAUSE_NS);
        }
    }

    /** Acts as {@link ThreadGuard#insist}, for a step that a shutdown needs and that may therefore use the reserve. */
    public static <T> void insist(Consumer<T> step, T value) {
        awaitRoom();
        while (true) {
            try {
                step.accept(value);
                return;
            } catch (Throwable e) {
                if (!ThreadGuard.isFullHeap(e)) {
                    throw e;
                }
                Threads.pause(PAUSE_NS);
                awaitRoomAfter(e);
            }
        }
    }

    /**
     * Waits a few seconds for room, then frees the reserve, and returns whether there is room. One thread probes at a
     * time, since the members of a host would fill the heap again together.
     */
    public static synchronized boolean seekRoom() {
        for (int probes = 0; probes < PATIENT_PROBES && reserve != null; probes++) {
            if (fits(AMPLE_BYTES)) {
                return true;
            }
            Threads.pause(PAUSE_NS);
        }
        reserve = null;
        return fits(SCANT_BYTES);
    }

    private static boolean fits(int bytes) {
        try {
            probe = new byte[bytes];
            probe = null;
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
