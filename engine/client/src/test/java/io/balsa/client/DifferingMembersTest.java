package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.monitor.Access;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what an operator sees when typed members without a hash differ. Each has its own fees, since the agreement of
 * two would bind, and stop the third a second after the warning.
 */
@Tag("system")
final class DifferingMembersTest {
    private static final String PLACE = "in fees: nodes [0] against [1] against [2];";
    private static final String FINDING = ".*the members' states differ after entry \\d+, " + Pattern.quote(PLACE)
        + ".*";

    private final Map<Integer, String> addresses = Map.of(0, newAddress(), 1, newAddress(), 2, newAddress());
    private final Logger logger = Logger.getLogger(RaftNode.class.getName());
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    @TempDir
    private Path dir;

    record Sale(long amount) {
    }

    record Takings(long sales, long fees) {
    }

    /** Charges a fee that comes from its member's settings. */
    static final class Shop implements TypedMachine<Sale, Long, Takings> {
        private final long fee;
        private Takings takings = new Takings(0, 0);

        Shop(long fee) {
            this.fee = fee;
        }

        @Override
        public Long apply(Sale sale) {
            takings = new Takings(takings.sales() + sale.amount(), takings.fees() + fee);
            return takings.sales();
        }

        @Override
        public Takings snapshot() {
            return takings;
        }

        @Override
        public void restore(Takings state) {
            takings = state;
        }
    }

    private static String newAddress() {
        return "127.0.0.1:" + FreePorts.neighbours(2);
    }

    @BeforeEach
    void listen() {
        logger.setFilter(line -> {
            if (line.getLevel().equals(Level.WARNING) && line.getMessage().contains("states differ")) {
                warnings.add(line.getMessage());
            }
            return false;
        });
    }

    @AfterEach
    void close() {
        logger.setFilter(null);
        CloseHelper.closeAll(opened);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Starts three members, whose fees rise by {@code feeStep} from 1, and commits a sale. */
    private List<TypedNode<Sale, Long>> sell(IntFunction<BalsaNode> member, long feeStep) {
        final List<TypedNode<Sale, Long>> nodes = IntStream.range(0, 3)
            .mapToObj(id -> closeLater(TypedNode.start(member.apply(id).bootstrap(true),
                new Shop(1 + id * feeStep))))
            .toList();
        assertEquals(5, nodes.getFirst().submit(new Sale(5), Poll.PATIENCE).orElseThrow());
        return nodes;
    }

    private static boolean showsFinding(TypedNode<Sale, Long> node) {
        return node.raft().metrics().stateDifference().filter(text -> text.contains(PLACE)).isPresent();
    }

    private static String get(MonitorServer http, String path) throws IOException {
        try (InputStream page = URI.create(http.url() + path).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return Codec.STRING.decode(page.readAllBytes());
        }
    }

    @Test
    void theLeaderWarnsAndEachGaugeRisesWhileAllStayReady() throws IOException {
        final List<TypedNode<Sale, Long>> nodes = sell(id -> BalsaNode.of(id, addresses, dir.resolve("n" + id)), 1);
        Poll.await("the warning", () -> warnings.stream().anyMatch(line -> line.matches(FINDING)));
        // Only a second round can stop a member.
        final String first = warnings.stream().filter(line -> line.matches(FINDING)).findFirst().orElseThrow();
        nodes.getFirst().submit(new Sale(1), Poll.PATIENCE).orElseThrow();
        Poll.await("a later round", () -> nodes.stream().allMatch(
            node -> node.raft().metrics().stateDifference().filter(text -> !first.contains(text)).isPresent()));
        final Pattern gauge = Pattern.compile("(?m)^raft_state_differs(\\{.*})? 1");
        for (final TypedNode<Sale, Long> node : nodes) {
            final Monitor monitor = closeLater(Monitor.of(node.raft()).start());
            final MonitorServer http = closeLater(MonitorServer.open(HttpSettings.onPort(0)));
            http.serve(monitor, Access.OPEN);
            Poll.await("the gauge", () -> gauge.matcher(get(http, "metrics")).find() && monitor.health().ready());
            assertEquals("ready", get(http, "ready").strip());
            assertTrue(node.submit(new Sale(1), Poll.PATIENCE).orElseThrow() > 6);
        }
    }

    @Test
    void aHostReportsEachGroupThatDiffersAndNoOther() {
        final List<BalsaHost> hosts = IntStream.range(0, 3)
            .mapToObj(id -> closeLater(BalsaHost.of(id, addresses, dir.resolve("h" + id)).open())).toList();
        final List<TypedNode<Sale, Long>> sound = sell(id -> hosts.get(id).group("sound"), 0);
        for (final String name : List.of("north", "south")) {
            final List<TypedNode<Sale, Long>> odd = sell(id -> hosts.get(id).group(name), 1);
            Poll.await("all members of " + name + " show the finding",
                () -> odd.stream().allMatch(DifferingMembersTest::showsFinding));
            Poll.await("the warning of " + name,
                () -> warnings.stream().anyMatch(line -> line.contains(name) && line.matches(FINDING)));
        }
        assertLinesMatch(List.of(), warnings.stream().filter(line -> line.contains("sound")).toList());
        sound.forEach(node -> assertTrue(node.raft().metrics().stateDifference().isEmpty()));
    }
}
