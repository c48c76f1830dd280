package io.balsa.aeron;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;

import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;

/** Opens the two ends of each kind of link that may cross hosts. */
enum LinkKind {
    CLIENT_KEY, CLUSTER_KEY, NO_KEY;

    private static final String KEY = "A".repeat(43) + "=";

    RequestLink answering(String host, int port, Path dir, EmbeddedAeron.Tuning tuning, RequestHandler handler) {
        final LinkRole role = this == CLIENT_KEY
            ? LinkRole.port(Optional.of(ClientKeys.parse("a " + KEY + " query").watch(TransportThreads.UNNAMED::warn)),
                LinkLimits.OF_CLIENTS, (grant, request, reply) -> handler.onRequest(request, reply))
            : LinkRole.inCluster(this == NO_KEY ? Optional.empty() : Optional.of(ClusterKey.parse(KEY)), handler);
        return RequestLink.open(host, port, dir, role, InetAddress::getByName, tuning);
    }

    RequestLink asking(String host, Path dir, EmbeddedAeron.Tuning tuning) {
        return this == CLIENT_KEY ? RequestLink.openAsClient(host, dir, Optional.of(ClientKey.parse(KEY)), tuning)
            : answering(host, RequestLink.ANY_PORT, dir, tuning, RequestHandler.NONE);
    }
}
