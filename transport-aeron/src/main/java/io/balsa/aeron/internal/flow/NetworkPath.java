package io.balsa.aeron.internal.flow;

/**
 * Holds what one socket has learnt of the way to another host. It outlives the publications that use it.
 *
 * @param control the window of the control stream, which so never waits for bulk
 * @param bulk    the window of the socket's other stream
 */
public record NetworkPath(RoundTrip roundTrip, CongestionWindow control, CongestionWindow bulk) {
    public static NetworkPath unmeasured(long nowNs) {
        final RoundTrip roundTrip = new RoundTrip(nowNs);
        return new NetworkPath(roundTrip, new CongestionWindow(roundTrip, CongestionWindow.CONTROL_FLOOR, nowNs),
            new CongestionWindow(roundTrip, CongestionWindow.BULK_FLOOR, nowNs));
    }
}
