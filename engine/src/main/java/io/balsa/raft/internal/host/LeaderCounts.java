package io.balsa.raft.internal.host;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.wire.LeaderCountDecoder;
import io.balsa.raft.wire.LeaderCountEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells the other hosts how many groups this one leads, and its surplus as {@link LeaderSpread} defines it. Keeps what
 * they tell. Belongs to the loop.
 *
 * <p>The reports also serve as heartbeats between hosts.
 */
final class LeaderCounts {
    /** The count of a host that closes, and takes no leadership. */
    static final int CLOSING = -1;

    private static final int FRAME_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + LeaderCountEncoder.BLOCK_LENGTH;
    /** A host is forgotten when it was silent for this many {@linkplain HostLoop ticks}. */
    private static final int SILENT_TICKS = 4;
    /** A host counts when it was heard for so many ticks, so one that keeps failing is given nothing. */
    private static final int STEADY_TICKS = 8;

    private final int selfId;
    private final PeerHosts hosts;
    private final Map<Integer, Report> reports = new TreeMap<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES]);
    private final LeaderCountEncoder encoder =
        new LeaderCountEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
    private final LeaderCountDecoder decoder = new LeaderCountDecoder();
    private long tick;

    /** Holds a host's latest report, and the local ticks of the first and last report of its unbroken series. */
    private record Report(int count, long surplus, long firstTick, long lastTick) {
    }

    LeaderCounts(int selfId, PeerHosts hosts) {
        this.selfId = selfId;
        this.hosts = hosts;
    }

    /**
     * Sends this host's count of leaders and its surplus to all other hosts, and expires their old reports. The loop
     * calls it once in each tick. The first {@code SILENT_TICKS} calls send {@code CLOSING} in place of {@code count},
     * so that the others notice even a quick restart.
     */
    void tell(int count, int surplus) {
        tick++;
        reports.values().removeIf(report -> tick - report.lastTick > SILENT_TICKS);
        for (final PeerHost host : hosts.all()) {
            encoder.groups(tick > SILENT_TICKS ? count : CLOSING).surplus(surplus);
            encoder.unheard((short) (++host.silentTicks > STEADY_TICKS ? 1 : 0)).envelope().from(selfId).to(host.id);
            host.isHeard = reports.containsKey(host.id) && !host.hearsNothing;
            host.ownFrames.offer(frame, 0, FRAME_BYTES);
        }
    }

    /** Stores another host's report, or forgets that host's count if it is closing. */
    void onFrame(DirectBuffer buffer, int offset, int length) {
        decoder.wrap(buffer, offset + MessageHeaderEncoder.ENCODED_LENGTH, LeaderCountDecoder.BLOCK_LENGTH,
            LeaderCountDecoder.SCHEMA_VERSION);
        final int from = decoder.envelope().from();
        final PeerHost sender = hosts.all().stream().filter(host -> host.id == from).findAny().orElse(null);
        if (length >= FRAME_BYTES && decoder.envelope().to() == selfId && sender != null) {
            sender.silentTicks = 0;
            sender.hearsNothing = decoder.unheard() != 0;
            final Report last = reports.remove(from);
            if (decoder.groups() >= 0) {
                reports.put(from, new Report(decoder.groups(), decoder.surplus(),
                    last == null ? tick : last.firstTick, tick));
            }
        }
    }

    long largestSurplus() {
        return reports.values().stream().mapToLong(Report::surplus).max().orElse(0);
    }

    /** Returns a new map, by id, of the counts of those hosts that may be given leaderships. */
    Map<Integer, Integer> ofSteadyHosts() {
        final Map<Integer, Integer> steady = new TreeMap<>();
        reports.forEach((host, report) -> {
            if (report.lastTick - report.firstTick >= STEADY_TICKS) {
                steady.put(host, report.count);
            }
        });
        return steady;
    }
}
