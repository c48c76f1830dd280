package io.balsa.aeron;

import java.net.InetAddress;

/** Makes a transport treat loopback as a network: short datagrams, reports and congestion control. */
class BetweenHosts extends TestClock {
    @Override
    public boolean isOnThisHost(InetAddress address) {
        return false;
    }
}
