package io.balsa.harness;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/** Slows, stalls or hangs the forces of one of the {@link EmulatedDisks}, while its processes run. */
public final class EmulatedDisk {
    // The offsets in struct disk of disks.c
    private static final int FORCE_NS = 0;
    private static final int STALL_NS = 8;
    private static final int ONE_IN = 16;
    private static final int SEED = 24;
    private static final int DRAWS = 32;
    private static final int HUNG = 40;
    private static final int FORCES = 48;
    private static final int HELD = 56;
    private static final int STALLS = 72;
    private static final int FOLDER = 80;
    private static final int KEPT = FOLDER + 4096;

    private static final int KEPT_STALLS = 65_536;
    private static final int STALL_BYTES = 2 * Long.BYTES;
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ByteBuffer shared;

    /** Holds the times of one stall, on the clock of {@link System#nanoTime}. */
    public record Stall(long fromNs, long toNs) {}

    EmulatedDisk(ByteBuffer shared) {
        this.shared = shared;
    }

    static int bytes() {
        return KEPT + KEPT_STALLS * STALL_BYTES;
    }

    void cover(Path realFolder) {
        shared.put(FOLDER, (realFolder + "/").getBytes(StandardCharsets.UTF_8));
    }

    /** Adds this time to each further force. Forces of several threads overlap. */
    public void slow(Duration eachForce) {
        set(FORCE_NS, eachForce.toNanos());
    }

    /**
     * Stalls the disk at one force of every {@code oneIn} from now on, which the seed picks. All forces that begin
     * during a stall wait for its end.
     */
    public void stall(int oneIn, Duration length, long seed) {
        stopStalls();
        set(STALL_NS, length.toNanos());
        set(SEED, seed);
        set(DRAWS, 0);
        set(ONE_IN, oneIn);
    }

    public void stopStalls() {
        set(ONE_IN, 0);
    }

    /** Holds all further forces until {@link #resume}. An interrupt does not free their threads. */
    public void hang() {
        set(HUNG, 1);
    }

    public void resume() {
        set(HUNG, 0);
    }

    /** Returns how many forces {@link #hang} holds now. Those of a killed process stay in the count. */
    public long heldForces() {
        return get(HELD);
    }

    /** Returns how many forces have begun. */
    public long forces() {
        return get(FORCES);
    }

    /** Returns how many stalls have begun. */
    public long stallCount() {
        return get(STALLS);
    }

    /** Returns the last 65,536 stalls, the oldest first. Call it after {@link #stopStalls}, or while nothing forces. */
    public List<Stall> stalls() {
        final long count = stallCount();
        return LongStream.range(Math.max(0, count - KEPT_STALLS), count)
            .mapToInt(number -> KEPT + (int) (number % KEPT_STALLS) * STALL_BYTES)
            .mapToObj(offset -> new Stall(get(offset), get(offset + Long.BYTES))).toList();
    }

    private long get(int offset) {
        return (long) LONGS.getVolatile(shared, offset);
    }

    private void set(int offset, long value) {
        LONGS.setVolatile(shared, offset, value);
    }
}
