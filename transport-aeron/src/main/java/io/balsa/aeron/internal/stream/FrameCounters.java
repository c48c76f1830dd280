package io.balsa.aeron.internal.stream;

/** Written by the loop thread only. */
public final class FrameCounters {
    public long sent;
    public long received;
    public long backPressured;
    public long notConnected;
    public long adminAction;
    public long reopened;
}
