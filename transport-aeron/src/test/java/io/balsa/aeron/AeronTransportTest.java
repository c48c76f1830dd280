package io.balsa.aeron;

import io.balsa.harness.RealPart;

/** Frames as one datagram each, as on loopback. */
@RealPart("UDP")
class AeronTransportTest extends AeronContract {
    AeronTransportTest() {
        super(new TestClock());
    }
}
