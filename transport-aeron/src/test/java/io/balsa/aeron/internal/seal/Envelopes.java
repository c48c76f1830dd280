package io.balsa.aeron.internal.seal;

/** Tells the transport's tests what they need to know of sealed datagrams. */
public final class Envelopes {
    public static final int OVERHEAD = Envelope.OVERHEAD;
    public static final int MAX_LENGTH = Envelope.MAX_LENGTH;

    private Envelopes() {
    }

    public static boolean isHello(byte[] datagram) {
        return GatePair.kind(datagram) == Envelope.HELLO;
    }
}
