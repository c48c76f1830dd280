package io.balsa.aeron;

import java.net.InetAddress;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.driver.EmbeddedAeron;

/** Makes a transport treat loopback as a network: short datagrams, reports and congestion control. */
class BetweenHosts implements EmbeddedAeron.Tuning {
    @Override
    public void apply(MediaDriver.Context driver, Aeron.Context client) {
        // as it is
    }

    @Override
    public boolean isOnThisHost(InetAddress address) {
        return false;
    }
}
