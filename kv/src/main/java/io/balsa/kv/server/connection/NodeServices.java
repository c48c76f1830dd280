package io.balsa.kv.server.connection;

import java.util.concurrent.atomic.LongAdder;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.admin.SentinelCommands;
import io.balsa.kv.server.forward.ClientPaths;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.pubsub.Census;
import io.balsa.kv.server.pubsub.Channels;
import io.balsa.kv.server.pubsub.LeaderWatch;

/**
 * Holds what the connections of a node share to answer a {@link NodeRequest}.
 *
 * @param address     where clients reach this node
 * @param startedNs   the {@link System#nanoTime} from which the uptime counts
 * @param requests    the number of requests that the connections have finished since the start
 * @param channels    the pub/sub subscriptions of this node's clients
 * @param statusLinks connections to other members that act for this node and never for a client
 * @param paths       reports the faults that keep clients from being served
 */
public record NodeServices(HostPort address, long startedNs, OpenConnections open, LongAdder requests,
                           Channels channels, LeaderWatch leaderWatch, Upstreams statusLinks, Census census,
                           ClientPaths paths, SentinelCommands sentinel) {
}
