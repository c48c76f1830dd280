package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.sun.security.auth.module.UnixSystem;
import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Responder;

/**
 * Gives a process a network namespace in which its nodes choose the packets of a real network. Linux carries all
 * traffic between local addresses over the device {@code lo}, so that device gets the address and the MTU.
 */
public final class OwnNetwork {
    public static final String ADDRESS = Hosts.address(0);

    private OwnNetwork() {
    }

    /** Returns one line that says why this process cannot make such a network, or empty if it can. */
    public static Optional<String> obstacle(int mtu) {
        try {
            Responder.run(around(List.of("true"), mtu), "");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("--mtu needs a network namespace (" + e.getMessage()
                + "): install util-linux and iproute2, and run as root or allow user namespaces");
        }
    }

    /** Wraps a command so that it runs in such a network, as the very process that the caller starts. */
    public static List<String> around(List<String> command, int mtu) {
        final List<String> words = new ArrayList<>(List.of("unshare", "--net"));
        if (new UnixSystem().getUid() != 0) {
            words.add("--map-root-user");
        }
        words.addAll(List.of("sh", "-c",
            "ip link set lo mtu " + mtu + " up && ip address add " + ADDRESS + " dev lo && exec \"$@\"", "sh"));
        words.addAll(command);
        return words;
    }
}
