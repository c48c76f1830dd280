package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Sends to one address, and can have the kernel cut each write into datagrams. Tests put faults in its place. */
public interface SegmentingSocket {
    /** Lets the kernel cut later writes into datagrams of this length; with 0, each write is one datagram. */
    void setSegmentLength(int length) throws IOException;

    /** Writes all remaining bytes and returns their number, or returns 0 if the socket is full. */
    int write(ByteBuffer bytes) throws IOException;
}
