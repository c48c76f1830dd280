package io.balsa.admin;

import java.net.InetAddress;
import java.net.UnknownHostException;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;

/** Completes the addresses that options give. */
public final class Addresses {
    private Addresses() {
    }

    /** Sets where a member receives from its peers. A host alone gets the port that they send to. */
    public static void bind(String bind, AeronConfig.Builder network) {
        final boolean hostAlone = bind.endsWith("]") || bind.indexOf(':') < 0;
        network.bind(Endpoint.parse(hostAlone ? bind + ":" + network.build().bind().port() : bind));
    }

    /** Returns the host to name to clients. One that stands for all addresses yields to the host that peers know. */
    public static String advertisedHost(String listening, String knownToPeers) {
        try {
            return InetAddress.getByName(listening).isAnyLocalAddress() ? knownToPeers : listening;
        } catch (UnknownHostException e) {
            return listening;
        }
    }
}
