package io.balsa.admin;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;

/** Completes the addresses that options give. */
public final class Addresses {
    private Addresses() {
    }

    /** Sets where a member receives from its peers. A host alone gets the port that they send to. */
    public static void bind(String bind, AeronConfig.Builder network) {
        network.bind(withPort(bind, network.build().bind()));
    }

    /** Returns where a member receives: at {@code bind} if that is given, and otherwise at its own address. */
    public static Endpoint bound(String own, Optional<String> bind) {
        final Endpoint known = Endpoint.parse(own);
        return bind.map(given -> withPort(given, known)).orElse(known);
    }

    private static Endpoint withPort(String bind, Endpoint known) {
        final boolean hostAlone = bind.endsWith("]") || bind.indexOf(':') < 0;
        return Endpoint.parse(hostAlone ? bind + ":" + known.port() : bind);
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
