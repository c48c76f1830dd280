package io.balsa.aeron;

import io.balsa.aeron.internal.driver.EmbeddedAeron;

/** Frames as one datagram each, as on loopback. */
class AeronTransportTest extends AeronContract {
    AeronTransportTest() {
        super(EmbeddedAeron.Tuning.NONE);
    }
}
