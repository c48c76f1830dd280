package io.balsa.kv.server.connection;

import java.util.concurrent.atomic.LongAdder;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.forward.ClientPaths;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.pubsub.Channels;
import io.balsa.kv.server.pubsub.LeaderWatch;

/**
 * Holds what the connections of a node share to answer a {@link NodeRequest}.
 *
 * @param address     where clients reach this node
 * @param requests    how many were read since the start
 * @param statusLinks connections to the leader that act for this node and never for a client
 */
public record NodeServices(HostPort address, long startedNs, OpenConnections open, LongAdder requests,
                           Channels channels, LeaderWatch leaderWatch, Upstreams statusLinks, ClientPaths paths) {
}
