package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Child;
import io.balsa.harness.Children;
import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.LastRelease;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Locks an open store of the last release by the rounds of {@code SECURITY.md}, while two of its three nodes run this
 * version. Each node has a network namespace of its own, and the clients and the operator share a fourth.
 */
@Tag("processes")
@Timeout(900)
class UpgradeToCredentialsIT {
    private static final List<Integer> NODES = List.of(2, 1, 0);
    private static final String INSECURE = "BALSA_NODE_INSECURE";
    private static final String ANONYMOUS = "";
    private static final String LOGIN = "AUTH app secret\r\n";

    @TempDir
    private Path dir;
    private Path release;
    private Path todays;
    private Children nodes;
    private Child clientHost;
    private final List<Child> hosts = new ArrayList<>();
    private Path key;
    private long writes;

    @BeforeEach
    void makeHosts() throws Exception {
        nodes = new Children(dir);
        assumeTrue(Launch.of("unshare", "--net", "sh", "-ec", "ip link add type bridge; ip link add type veth")
            .succeeds(), "needs ip, and the right to make network namespaces");
        release = LastRelease.build().storeJar();
        todays = ProcessCluster.packagedJar();
        key = dir.resolve("cluster.key");
        ClusterKey.generate().write(key);
        clientHost = namespace();
        shell(clientHost, "ip link add hub up type bridge; ip addr add 198.18.0.1/24 dev hub");
        for (int node = 0; node < NODES.size(); node++) {
            hosts.add(namespace());
            shell(clientHost, "ip link add to" + node + " up master hub type veth peer name wire netns "
                + hosts.getLast().pid());
            shell(hosts.getLast(), "ip link set wire up; ip addr add " + address(node) + "/24 dev wire");
        }
    }

    @AfterEach
    void endHosts() {
        System.out.println(nodes.logs());
        nodes.close();
        hosts.forEach(Child::close);
        if (clientHost != null) {
            clientHost.close();
        }
    }

    @Test
    void aStoreOfMixedVersionsGetsAKeyAndPasswordsWhileItServes() throws Exception {
        found(Map.of(INSECURE, "true"));
        final String secret = Files.readString(key).strip();
        for (final String ring : List.of("none," + secret, secret + ",none", secret)) {
            for (final int node : NODES) {
                roll(node, Map.of(INSECURE, "true", ClusterKey.VARIABLE, ring), ANONYMOUS);
            }
        }
        givePasswords();
        for (final int node : NODES) {
            roll(node, Map.of(ClusterKey.VARIABLE, secret), LOGIN);
        }
        balsa(todays, "user", "set", "default", "--on", "--cluster-key-file", key).expect(ExitStatus.OK);
        for (final int node : NODES) {
            write(node, LOGIN);
            assertRefusesStrangers(node);
        }
    }

    private void found(Map<String, String> variables) throws Exception {
        for (final int node : NODES) {
            nodes.start(name(node), node(node, release, variables).with("--bootstrap"));
        }
        for (final int node : NODES) {
            Poll.await("node " + node + " is ready", () -> isReady(node));
            write(node, ANONYMOUS);
        }
    }

    private void givePasswords() throws Exception {
        final Path password = Files.writeString(dir.resolve("app.password"), "secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        balsa(todays, "user", "set", "app", "--rights", "read,write", "--new-password-file", password,
            "--cluster-key-file", key).expect(ExitStatus.OK);
        for (final int node : NODES) {
            write(node, LOGIN);
        }
        balsa(release, "user", "set", "default", "--off", "--cluster-key-file", key).expect(ExitStatus.OK);
    }

    /** Restarts a node, waits as the manual says, and writes through all nodes. */
    private void roll(int node, Map<String, String> variables, String login) throws Exception {
        nodes.get(name(node)).stop(PATIENCE);
        nodes.start(name(node), node(node, node == 1 ? release : todays, variables));
        awaitHealth(node, login.equals(ANONYMOUS) ? Map.of() : variables);
        for (final int each : NODES) {
            write(each, login);
        }
    }

    private void awaitHealth(int node, Map<String, String> credentials) {
        Poll.await("node " + node + " is ready", () -> isReady(node));
        Poll.await("all are healthy",
            () -> command(todays, "status", "--check", "--all").variables(credentials).succeeds());
    }

    /** Increments a counter, which shows a lost or repeated write. */
    private void write(int node, String login) throws Exception {
        assertEquals(":" + ++writes, ask(node, login + "INCR count"), "at node " + node);
    }

    private void assertRefusesStrangers(int node) throws Exception {
        final String reply = ask(node, "FLUSHALL");
        assertTrue(reply.startsWith("-NOAUTH "), reply);
    }

    /** Returns the reply to the last of some inline commands. */
    private String ask(int node, String commands) throws Exception {
        final List<String> replies = exchange(node, 7400, commands + "\r\nQUIT\r\n").expect(0).lines();
        return replies.get(replies.size() - 2);
    }

    private boolean isReady(int node) throws Exception {
        return probe(node).startsWith("HTTP/1.1 200");
    }

    private String probe(int node) throws Exception {
        return exchange(node, 8400, "GET /ready HTTP/1.1\r\nHost: " + address(node) + "\r\nConnection: close\r\n\r\n")
            .output();
    }

    private Exit exchange(int node, int port, String text) throws Exception {
        return on(clientHost).with("bash", "-ec", "exec 3<>/dev/tcp/$0/$1; printf %s \"$2\" >&3; cat <&3",
            address(node), port, text).run();
    }

    private Launch node(int node, Path jar, Map<String, String> variables) {
        return java(hosts.get(node), jar).with("node", "--id", node, "--dir", dir.resolve("data" + node), "--members",
            NODES.stream().map(id -> id + "=" + address(id) + ":9000").collect(Collectors.joining(",")),
            "--resp-bind", "0.0.0.0", "--resp-port", 7400, "--http-bind", "0.0.0.0", "--http-port", 8400,
            "--aeron-dir", dir, "--log-segment", "16MiB", "--election-timeout", "2s", "--stop-with-parent")
            .variables(variables);
    }

    private Exit balsa(Path jar, Object... arguments) throws Exception {
        return command(jar, arguments).run();
    }

    private Launch command(Path jar, Object... arguments) {
        return java(clientHost, jar).with(arguments).with("--timeout", "30s", "--cluster",
            NODES.stream().map(node -> address(node) + ":7400").collect(Collectors.joining(",")));
    }

    private static Launch java(Child host, Path jar) {
        return on(host).with(Jvm.JAVA, Jvm.QUICK_START, "-XX:+UseSerialGC", "-Xmx256m", "-jar", jar).withoutSettings();
    }

    /** Returns a process that holds a new namespace. */
    private static Child namespace() throws IOException {
        final Child holder =
            Launch.of("unshare", "--net", "sh", "-ec", "ip link set lo up; echo made; exec cat").start();
        assertEquals("made", holder.output().readLine());
        return holder;
    }

    private static void shell(Child host, String commands) throws Exception {
        on(host).with("sh", "-ec", commands).run().expect(0);
    }

    private static Launch on(Child host) {
        return Launch.of("nsenter", "--net", "--target", host.pid());
    }

    private static String address(int node) {
        return "198.18.0." + (10 + node);
    }

    private static String name(int node) {
        return "node-" + node;
    }
}
