package io.balsa.kv.cli;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvNode;
import io.balsa.kv.KvNode.Options;
import io.balsa.monitor.HttpSettings;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.shared.Trees;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * A cluster in this JVM that takes one write and ends: so that the JVM can note which classes a node needs, and later
 * ones start sooner. {@code bin/balsa} runs it once.
 */
@Command(name = "rehearse", hidden = true)
final class RehearseCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int ATTEMPTS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Override
    public Integer call() throws IOException, InterruptedException {
        final CommandLine balsa = Main.commandLine("node");
        // The operator's settings may be meant for another command, or be stale.
        balsa.getSubcommands().get("node").getCommandSpec().preprocessor(new NodeSettings(Map.of()));
        balsa.parseArgs("node", "--id", "0", "--members", "0=127.0.0.1:1", "--resp-port", "0", "--dir", "unused");
        Main.commandLine("cluster").parseArgs("cluster", "--dir", "unused");
        OwnProgram.running();
        final Path dir = Files.createTempDirectory("balsa-rehearsal-");
        final List<KvNode> nodes = new ArrayList<>();
        try {
            final Map<Integer, String> members = members();
            final ClusterKey key = ClusterKey.generate(); // so that the first TLS handshake is quick too
            for (int id = 0; id < NODES; id++) {
                nodes.add(KvNode.start(Options.builder(id, members, 0, dir.resolve("node" + id)).bootstrap(true)
                    .clusterKey(key).http(HttpSettings.onPort(0)).build()));
            }
            final List<String> addresses = nodes.stream().map(KvNode::respAddress).toList();
            try (KvClient client = KvClient.connect(addresses, TIMEOUT)) {
                client.set(Arguments.key("key"), Arguments.key("value"));
                client.get(Arguments.key("key"));
            }
            StatusRequests.ask(addresses, TIMEOUT, Credentials.NONE.withClusterKey(key));
            return ExitStatus.OK;
        } finally {
            nodes.forEach(KvNode::close);
            Trees.delete(dir);
        }
    }

    /** Each needs two ports, one after the other. All are held until the last is found, or one could be found twice. */
    private static Map<Integer, String> members() throws IOException {
        final Map<Integer, String> members = new TreeMap<>();
        final List<DatagramSocket> held = new ArrayList<>();
        try {
            for (int attempt = 0; members.size() < NODES; attempt++) {
                final DatagramSocket first = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                held.add(first);
                try {
                    held.add(new DatagramSocket(first.getLocalPort() + 1, InetAddress.getLoopbackAddress()));
                    members.put(members.size(), "127.0.0.1:" + first.getLocalPort());
                } catch (SocketException | IllegalArgumentException taken) { // or there is no higher one
                    if (attempt == ATTEMPTS) {
                        throw new IOException("no two UDP ports in a row are free: " + taken.getMessage(), taken);
                    }
                }
            }
        } finally {
            held.forEach(DatagramSocket::close);
        }
        return members;
    }
}
