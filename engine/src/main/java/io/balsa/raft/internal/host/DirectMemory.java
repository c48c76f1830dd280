package io.balsa.raft.internal.host;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;

/**
 * Divides a JVM's limit for direct memory among its open hosts, and resizes their budgets as hosts and members come and
 * go. It is thread-safe.
 *
 * <p>A host's <i>room</i> is an equal part of what the fixed buffers of all hosts and members leave. Its budget for
 * buffers is at most a quarter of the room: a budget can reach twice its size, a stalled disk may borrow a third
 * quarter, and the last one is for copies and for the grant that crosses a bound.
 */
public final class DirectMemory {
    private static final long MIB = 1 << 20;
    /** Covers the network, the chunks of snapshots that are being written, and the recovery of a log. */
    private static final long HOST_BYTES = 4 * MIB;
    /** Covers the buffers that an idle member keeps. */
    private static final long MEMBER_BYTES = MIB / 4;
    /** A quarter of this holds one whole tail of the default size. */
    private static final long MIN_ROOM_BYTES = 8 * MIB;

    /** The limit of this JVM. */
    public static final DirectMemory OF_JVM = new DirectMemory(limitOfJvm(), Runtime.getRuntime().maxMemory());

    private final long limitBytes;
    private final long heapBytes;
    private final Map<HostMemory, Integer> membersByHost = new HashMap<>();

    DirectMemory(long limitBytes, long heapBytes) {
        this.limitBytes = limitBytes;
        this.heapBytes = heapBytes;
    }

    /** Returns {@code -XX:MaxDirectMemorySize}, or its default, which is the heap's limit. */
    private static long limitOfJvm() {
        try {
            final HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            final VMOption option = jvm == null ? null : jvm.getVMOption("MaxDirectMemorySize");
            if (option != null && option.getOrigin() != VMOption.Origin.DEFAULT) {
                return Long.parseLong(option.getValue());
            }
        } catch (IllegalArgumentException | LinkageError unknown) {
            // The JVM is not HotSpot, or lacks the module jdk.management.
        }
        return Runtime.getRuntime().maxMemory();
    }

    /** Gives a new host its part, and returns a warning if the limit is too low. */
    public synchronized Optional<String> open(HostMemory host) {
        membersByHost.put(host, 0);
        divide();
        return shortage();
    }

    /** Notes how many members an open host runs, and returns a warning if that has made the limit too low. */
    public synchronized Optional<String> setMembers(HostMemory host, int members) {
        final boolean wasEnough = neededBytes() <= limitBytes;
        membersByHost.replace(host, members);
        divide();
        return wasEnough ? shortage() : Optional.empty();
    }

    /** Leaves a host's part to the others. The call is idempotent. */
    public synchronized void close(HostMemory host) {
        membersByHost.remove(host);
        divide();
    }

    private void divide() {
        final int hosts = Math.max(1, membersByHost.size());
        // Below the least room, a small budget still lets the members take turns with one tail.
        final long roomBytes = Math.max(MIB, MIN_ROOM_BYTES + (limitBytes - neededBytes()) / hosts);
        // Each tail has a table of positions on the heap, of up to a quarter of its size.
        final long wantedBytes = Math.min(limitBytes / HostMemory.PARTS, heapBytes / 4) / hosts;
        final long bufferBytes = Math.min(Math.max(HostMemory.MIN_BYTES, wantedBytes), roomBytes / 4);
        membersByHost.keySet().forEach(host -> host.resizeBuffers(bufferBytes, roomBytes / 4 * 3));
    }

    private long neededBytes() {
        return membersByHost.size() * (HOST_BYTES + MIN_ROOM_BYTES) + members() * MEMBER_BYTES;
    }

    private int members() {
        return membersByHost.values().stream().mapToInt(Integer::intValue).sum();
    }

    private Optional<String> shortage() {
        if (neededBytes() <= limitBytes) {
            return Optional.empty();
        }
        return Optional.of("the JVM allows " + limitBytes / MIB + " MiB of direct memory, too little for its hosts ("
            + membersByHost.size() + ") and their members (" + members() + "), so a member may stop under load; set"
            + " -XX:MaxDirectMemorySize to at least " + Math.ceilDiv(neededBytes(), MIB) + "m, and add 1m for every "
            + MIB / MEMBER_BYTES + " further members");
    }
}
