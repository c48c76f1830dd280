package io.balsa.aeron.internal.flow;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.aeron.internal.Timeouts;
import io.balsa.aeron.internal.address.OwnAddress;

/**
 * Warns once if a path drops long datagrams but carries short ones. The sign is a receiver that keeps sending NAKs for
 * one position, for longer than its connection would survive if all datagrams were lost.
 */
final class StuckGap {
    static final long STUCK_NS = Timeouts.IMAGE_NS + TimeUnit.SECONDS.toNanos(1);
    /** Every path of IPv4 carries this much in a datagram. */
    private static final int SAFE_LENGTH = 448;
    /** The minimum repeated NAKs for a warning. Fewer can result from random loss or a paused process. */
    private static final int MIN_NAKS = 10;

    private final InetSocketAddress receiver;
    private final Consumer<String> operator;
    private long position = -1;
    private long sinceNs;
    private int naks;
    /** The length of the longest datagram sent at or after {@code position} since the first NAK for that position. */
    private int longest;
    private boolean hasWarned;

    StuckGap(InetSocketAddress receiver, Consumer<String> operator) {
        this.receiver = receiver;
        this.operator = operator;
    }

    /**
     * Notes a datagram sent at the stream position {@code at}. Only those at or after the last NAK's position count for
     * {@code longest}.
     */
    void onSent(long at, int length) {
        if (at >= position) {
            longest = Math.max(longest, length);
        }
    }

    /**
     * Counts a NAK for the stream position {@code at}; a new position starts the count anew. It warns after
     * {@code MIN_NAKS} repeats over at least {@code STUCK_NS}, if a datagram longer than {@code SAFE_LENGTH} was sent
     * meanwhile.
     */
    void onNak(long at, long nowNs) {
        if (at != position) {
            position = at;
            sinceNs = nowNs;
            naks = 0;
            longest = 0;
        } else if (!hasWarned && ++naks >= MIN_NAKS && nowNs - sinceNs >= STUCK_NS && longest > SAFE_LENGTH) {
            hasWarned = true;
            operator.accept("short datagrams reach UDP " + OwnAddress.text(receiver) + " and those of " + longest
                + " bytes plus headers do not, so sending there has stopped. The path's MTU is probably smaller: "
                + "raise it, or for a member's ports lower AeronConfig.mtu");
        }
    }
}
