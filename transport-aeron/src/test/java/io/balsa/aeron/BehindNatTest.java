package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Child;
import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each kind of link between network namespaces, over IPv4 and IPv6. Both askers have the same private addresses
 * and a stateful firewall. The routers masquerade, and the server drops packets of over 1,280 bytes.
 *
 * <pre>
 *  asker -- net 1 -- router -- net 2 --.
 *                                       carrier -- net 4 -- server
 *  asker -- net 1 -- router -- net 3 --'
 * </pre>
 */
@OwnThread
@Tag("system")
final class BehindNatTest {
    private static final List<String> SERVER = List.of("10.0.4.1", "fd04::1");
    private static final int FIRST_PORT = 9100;
    private static final int ASKERS = 2;
    private static final int QUESTIONS_OF_ONE = LinkKind.values().length * SERVER.size();
    private static final String MASQUERADE = """
        echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
        nft 'add table inet t; add chain inet t out { type nat hook postrouting priority 100; };
            add rule inet t out oifname outer meta l4proto udp masquerade random'
        """;
    private static final String ONLY_REPLIES = """
        nft 'add table inet t; add chain inet t in { type filter hook input priority 0; };
            add rule inet t in meta l4proto udp ct state != established drop'
        """;
    private static final String ONLY_SHORT_DATAGRAMS = """
        nft 'add table inet t; add chain inet t in { type filter hook input priority 0; };
            add rule inet t in udp length > 1240 drop'
        """;

    @TempDir
    private Path dir;
    private final List<Child> children = new ArrayList<>();

    @AfterEach
    void endNamespaces() {
        children.forEach(Child::close);
    }

    @Test
    void answersReturnThroughFirewallsAndNatsWhoseMappingsChange() throws Exception {
        assumeTrue(Launch.of("unshare", "--net", "sh", "-ec", MASQUERADE + ONLY_REPLIES + "ip link add type veth")
            .succeeds(), "needs ip, nft, and the right to make network namespaces");
        final Child serverHost = namespace(ONLY_SHORT_DATAGRAMS);
        final Child server = start(serverHost, Server.class);
        final Child carrier = namespace(MASQUERADE);
        connect(carrier, serverHost, 4);
        final List<Child> askers = new ArrayList<>();
        for (int i = 0; i < ASKERS; i++) {
            final Child router = namespace(MASQUERADE);
            final Child host = namespace(ONLY_REPLIES);
            connect(router, carrier, 2 + i);
            connect(host, router, 1);
            askers.add(start(host, Asker.class));
        }

        for (final boolean remaps : List.of(false, true)) {
            for (final Child asker : askers) {
                asker.send("question of " + asker.pid());
            }
            assertEquals("asked", server.output().readLine());
            if (remaps) { // the kernel forgets the mappings of an address that it loses
                run(carrier, "echo 1 >/proc/sys/net/ipv4/conf/outer/promote_secondaries; " + addresses("outer", 4, 3)
                    + "; ip addr del 10.0.4.2/24 dev outer; ip addr del fd04::2/64 dev outer");
            }
            server.send("answer");
            for (final Child asker : askers) {
                assertEquals(QUESTIONS_OF_ONE + " right", asker.output().readLine());
            }
        }
        assertEquals(LinkKind.values().length, run(serverHost, "ss -Huan").lines().count(), "UDP ports of the server");
    }

    /** Returns a process that holds a new namespace. */
    private Child namespace(String rules) throws IOException {
        children.add(Launch.of("unshare", "--net", "sh", "-ec", rules
            + "echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad; ip link set lo up; echo made; exec cat").start());
        assertEquals("made", children.getLast().output().readLine());
        return children.getLast();
    }

    private static void connect(Child host, Child gateway, int net) throws Exception {
        run(gateway, "ip link add net" + net + " up type veth peer name outer netns " + host.pid() + "; "
            + addresses("net" + net, net, 1));
        run(host, "ip link set outer up; " + addresses("outer", net, 2) + "; ip route add default via 10.0." + net
            + ".1; ip route add default via fd0" + net + "::1");
    }

    private static String addresses(String device, int net, int host) {
        return "ip addr add 10.0." + net + "." + host + "/24 dev " + device + "; ip addr add fd0" + net + "::" + host
            + "/64 nodad dev " + device;
    }

    private static String run(Child namespace, String script) throws Exception {
        final Exit exit = in(namespace).with("sh", "-ec", script).run();
        assertEquals(0, exit.status(), exit.output());
        return exit.output();
    }

    private Child start(Child namespace, Class<?> main) throws IOException {
        children.add(in(namespace).with(Jvm.withFlags(main, "-Xmx64m").with(dir).words()).errorsTo(Redirect.INHERIT)
            .start());
        return children.getLast();
    }

    private static Launch in(Child namespace) {
        return Launch.of("nsenter", "--net", "--target", namespace.pid());
    }

    /** Collects one round of questions, and sends them back when it reads a line. */
    static final class Server {
        public static void main(String[] args) throws Exception {
            final BlockingQueue<Runnable> owed = new LinkedBlockingQueue<>();
            int port = FIRST_PORT;
            for (final LinkKind kind : LinkKind.values()) {
                kind.answering("::", port++, Path.of(args[0]), new PatientLinks(),
                    (request, reply) -> owed.add(() -> reply.send(request)));
            }
            final BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            final List<Runnable> round = new ArrayList<>();
            do {
                round.forEach(Runnable::run);
                round.clear();
                Poll.await("all have asked", () -> owed.size() == ASKERS * QUESTIONS_OF_ONE);
                owed.drainTo(round);
                System.out.println("asked");
            } while (orders.readLine() != null);
        }
    }

    /** Asks each of the server's ports at each address for every line that it reads, and counts the right answers. */
    static final class Asker {
        public static void main(String[] args) throws IOException {
            final List<RequestLink> links = Arrays.stream(LinkKind.values())
                .map(kind -> kind.asking("127.0.0.1", Path.of(args[0]), new PatientLinks())).toList();
            final BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = orders.readLine(); line != null; line = orders.readLine()) {
                final byte[] question = line.repeat(500).getBytes(UTF_8);
                final List<CompletableFuture<byte[]>> answers = new ArrayList<>();
                for (int i = 0; i < links.size(); i++) {
                    for (final String host : SERVER) {
                        answers.add(links.get(i).ask(new Endpoint(host, FIRST_PORT + i), question, PATIENCE));
                    }
                }
                System.out.println(
                    answers.stream().filter(answer -> Arrays.equals(question, answer.join())).count() + " right");
            }
        }
    }
}
