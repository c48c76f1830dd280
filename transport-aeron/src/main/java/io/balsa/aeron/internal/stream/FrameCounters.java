package io.balsa.aeron.internal.stream;

/** Holds the running counts that {@code AeronTransport.Counters} describes. Only the loop thread writes them. */
public final class FrameCounters {
    public long sent;
    public long received;
    public long backPressured;
    public long notConnected;
    public long adminAction;
    public long reopened;
}
