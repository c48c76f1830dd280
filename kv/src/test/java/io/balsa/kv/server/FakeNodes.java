package io.balsa.kv.server;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.store.Sessions;

/** Servers on real ports around one {@link FakeCluster}; each knows where clients reach the others. */
public final class FakeNodes implements AutoCloseable {
    public final FakeCluster cluster;
    public final List<RespServer> servers = new ArrayList<>();

    public FakeNodes(int members, Duration requestDeadline) {
        this(members, requestDeadline, Sessions.Bounds.DEFAULT);
    }

    public FakeNodes(int members, Duration requestDeadline, Sessions.Bounds bounds) {
        this(new FakeCluster(members, bounds), requestDeadline);
    }

    public FakeNodes(FakeCluster cluster, Duration requestDeadline) {
        this(cluster, requestDeadline, CallClock.SYSTEM);
    }

    public FakeNodes(FakeCluster cluster, Duration requestDeadline, CallClock clock) {
        this.cluster = cluster;
        for (int i = 0; i < cluster.machines.size(); i++) {
            servers.add(
                serve(cluster, i, new RespServer.Settings(requestDeadline, 64, 64 << 20), clock, System::nanoTime));
        }
    }

    /** Starts the server of one member, and tells the others its address. */
    static RespServer serve(FakeCluster cluster, int member, RespServer.Settings settings, CallClock clock,
                            LongSupplier stallClockNs) {
        final ServerSocket port = RespServer.bind(new HostPort("127.0.0.1", 0));
        final HostPort address = new HostPort("127.0.0.1", port.getLocalPort());
        cluster.advertise(member, address.toString());
        return RespServer.start(port, cluster.member(member), cluster.machines.get(member), settings, Protection.NONE,
            address, clock, stallClockNs);
    }

    public String address(int member) {
        return "127.0.0.1:" + servers.get(member).port();
    }

    public List<String> addresses() {
        final List<String> all = new ArrayList<>();
        for (int i = 0; i < servers.size(); i++) {
            all.add(address(i));
        }
        return all;
    }

    public RespSocket client(int member) throws IOException {
        return new RespSocket(servers.get(member).port());
    }

    @Override
    public void close() {
        servers.forEach(RespServer::close);
        cluster.close();
    }
}
