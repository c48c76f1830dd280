package io.balsa.manual;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvNode;
import io.balsa.mmap.MmapConfig;
import io.balsa.monitor.Access;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.ThreadOptions;
import org.agrona.concurrent.BusySpinIdleStrategy;

/** Holds the Java blocks of docs/settings.md, so that the compiler checks them. */
final class SettingsExamples {
    private SettingsExamples() {
    }

    static BalsaNode member(int id, Map<Integer, String> members, Path dir, ClusterKey key, boolean firstStart) {
        BalsaNode member = BalsaNode.of(id, members, dir).cluster("orders").clusterKey(key).bootstrap(firstStart);
        member.raft(raft -> raft.electionTimeout(Duration.ofSeconds(1)).keepLogBytes(1L << 30));
        member.log(new MmapConfig(16 << 20, 16 << 20).withWriter(MmapConfig.Writer.CALLS));
        member.network(network -> network.bind(Endpoint.parse("0.0.0.0:9000")).mtu(1500));
        member.loopThread(ThreadOptions.defaults().withIdleStrategy(BusySpinIdleStrategy::new));
        return member;
    }

    static SessionLimits sessions() {
        SessionLimits limits = new SessionLimits(65_536, 1 << 20).withReplyBytes(8 << 20);
        return limits;
    }

    static BalsaHost host(int id, Map<Integer, String> hosts, Path dir, ClusterKey key) {
        BalsaHost host = BalsaHost.of(id, hosts, dir).clusterKey(key).network(network -> network.mtu(1500)).open();
        return host;
    }

    static MonitorServer ports(RaftNode<?> node, ClientKeys keys, Path dir) {
        ClientPort port = ClientPort.on("10.0.0.1:9100").keys(keys).maxBufferBytes(64 << 20).serve(node).start();
        Monitor monitor = Monitor.of(node).directory(dir).clientPort(() -> port.metrics(node)).start();
        MonitorServer http = MonitorServer.open(HttpSettings.onPort(8400)).serve(monitor, Access.OPEN);
        return http;
    }

    static BalsaClient remoteClient(ClientKey key) {
        BalsaClient client = BalsaClient.of(List.of("10.0.0.1:9100")).cluster("orders").key(key).open();
        return client;
    }

    static KvClient storeClient(List<String> addresses, String password) {
        Credentials credentials = Credentials.NONE.withTls(Path.of("ca.pem")).withPassword("shop", password);
        KvClient client = KvClient.connect(addresses, Duration.ofSeconds(10), credentials).reads(Reading.ANYWHERE);
        return client;
    }

    static KvNode storeNode(int id, Map<Integer, String> members, Path dir) {
        KvNode node = KvNode.start(KvNode.Options.builder(id, members, 7400, dir).maxConnections(4096).build());
        return node;
    }
}
