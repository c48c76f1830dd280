package io.balsa.aeron.internal.flow;

/**
 * Holds one socket's round-trip estimate and congestion windows for the path to another host. It outlives the
 * publications that use it.
 *
 * @param control the window of the control stream, which is separate so that heartbeats never wait for bulk data
 * @param bulk    the window that the socket's other streams share
 */
public record NetworkPath(RoundTrip roundTrip, CongestionWindow control, CongestionWindow bulk) {
    /** Returns a path with initial windows and no round-trip sample. */
    public static NetworkPath unmeasured(long nowNs) {
        final RoundTrip roundTrip = new RoundTrip(nowNs);
        return new NetworkPath(roundTrip, new CongestionWindow(roundTrip, CongestionWindow.CONTROL_FLOOR, nowNs),
            new CongestionWindow(roundTrip, CongestionWindow.BULK_FLOOR, nowNs));
    }
}
