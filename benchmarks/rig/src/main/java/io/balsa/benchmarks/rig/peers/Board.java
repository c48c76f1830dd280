package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Subject;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Shares a few numbers between a measuring process and its nodes, in a mapped file. A node thus reports each applied
 * command with one store, whatever its engine and wherever it runs.
 */
public final class Board {
    public static final int MAX_GROUPS = 1000;

    /** Keeps the members' counts in different cache lines. */
    private static final int STRIDE = 128;
    /** Holds how far a running clock is behind the monotonic one, or the negated time of a stopped clock. */
    private static final int CLOCK = 0;
    private static final int WAITING = Long.BYTES;
    private static final int APPLY_NS = 2 * Long.BYTES;

    private final UnsafeBuffer numbers;

    public Board(Setting setting) {
        try (FileChannel file = FileChannel.open(setting.memory().resolve("board"), StandardOpenOption.CREATE,
            StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            numbers = new UnsafeBuffer(file.map(FileChannel.MapMode.READ_WRITE, 0, offset(MAX_GROUPS, 0)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int offset(int group, int id) {
        return STRIDE * (1 + group * Subject.NODES + id);
    }

    /** Returns where a member's state machine reports how many commands it has applied, and spends its time. */
    public LongConsumer counter(int group, int id) {
        final int offset = offset(group, id);
        return count -> {
            final long applyNs = numbers.getLongVolatile(APPLY_NS);
            if (applyNs > 0) {
                sleep(applyNs);
            }
            numbers.putLongRelease(offset, count);
        };
    }

    /** Spinning would take the cores that the members share, and parking would use up an engine's wake-up. */
    private static void sleep(long ns) {
        try {
            TimeUnit.NANOSECONDS.sleep(ns);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes all state machines take this time for each command. */
    public void setApplyNs(long ns) {
        numbers.putLongVolatile(APPLY_NS, ns);
    }

    /** Returns the counts of the first groups, by group and member. */
    long[][] applied(int groups) {
        return IntStream.range(0, groups).mapToObj(group -> IntStream.range(0, Subject.NODES)
            .mapToLong(id -> numbers.getLongVolatile(offset(group, id))).toArray()).toArray(long[][]::new);
    }

    /** Returns the subject's own applied indexes where it has them, and otherwise the counts of the first groups. */
    public long[][] applied(Subject subject, int groups) {
        return subject.appliedIndexes().map(group -> new long[][] {group}).orElseGet(() -> applied(groups));
    }

    /** Returns the time that paces snapshots. It stands still between samples. */
    public long clockNs(long nowNs) {
        final long clock = numbers.getLongVolatile(CLOCK);
        return clock < 0 ? -clock : nowNs - clock;
    }

    /** Stops the clock, and sets it back to a time that it has shown. */
    public void stopClock(long clockNs) {
        numbers.putLongVolatile(CLOCK, -Math.max(1, clockNs));
    }

    public void startClock(long nowNs) {
        numbers.putLongVolatile(CLOCK, nowNs - clockNs(nowNs));
    }

    /** Tells the nodes whether another system has the turn. */
    public void setWaiting(boolean waiting) {
        numbers.putIntVolatile(WAITING, waiting ? 1 : 0);
    }

    boolean isWaiting() {
        return numbers.getIntVolatile(WAITING) != 0;
    }
}
