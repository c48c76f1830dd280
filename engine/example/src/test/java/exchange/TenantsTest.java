package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import exchange.Tally.Add;
import io.balsa.node.BalsaHost;
import io.balsa.node.StoredGroup;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the documentation's way to create a group while a host is down, to restart a host and to refill one. */
@Tag("system")
class TenantsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aGroupServesWithoutAHostAndAddsItLater(@TempDir Path dir) {
        final int port = FreePorts.neighbours(6);
        final Map<Integer, String> hosts =
            Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
        try (BalsaHost first = BalsaHost.of(0, hosts, dir.resolve("0")).open()) {
            final Tenants tenants = new Tenants(0, first);
            assertThrows(IllegalStateException.class, tenants::chooseFounders);
            try (BalsaHost second = BalsaHost.of(1, hosts, dir.resolve("1")).open()) {
                final Set<Integer> founders = repeat(tenants::chooseFounders);
                assertEquals(Set.of(0, 1), founders);
                final TypedNode<Add, Long> node = tenants.create("ada", founders);
                new Tenants(1, second).create("ada", founders);
                assertEquals(5, node.submit(new Add("a", 5), TIMEOUT).orElseThrow());
                try (BalsaHost third = BalsaHost.of(2, hosts, dir.resolve("2")).open()) {
                    final TypedNode<Add, Long> late = new Tenants(2, third).create("ada", founders);
                    repeat(() -> assertInstanceOf(ChangeOutcome.Done.class, tenants.admit(node, 2)));
                    assertEquals(7, late.submit(new Add("a", 2), TIMEOUT).orElseThrow());
                }
                try (BalsaHost wiped = BalsaHost.of(2, hosts, dir.resolve("new disk")).open()) {
                    assertEquals(Map.of(), new Tenants(2, wiped).restart());
                    final StoredGroup ada = first.storedGroups().getFirst();
                    final TypedNode<Add, Long> refilled =
                        new Tenants(2, wiped).refill(ada.name(), ada.generation(), ada.clusterId().orElseThrow());
                    repeat(() -> {
                        assertTrue(refilled.raft().status().voter());
                        return refilled;
                    });
                }
            }
            try (BalsaHost third = BalsaHost.of(2, hosts, dir.resolve("new disk")).open()) { // without host 1
                assertEquals(List.of(8L), new Tenants(2, third).restart().values().stream()
                    .map(node -> node.submit(new Add("a", 1), TIMEOUT).orElseThrow()).toList());
            }
        }
    }

    /** Repeats a call that the documentation says to repeat. */
    private static <T> T repeat(Supplier<T> call) {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < TIMEOUT.toNanos()) {
            try {
                return call.get();
            } catch (IllegalStateException | AssertionError tooEarly) {
                LockSupport.parkNanos(10_000_000);
            }
        }
        return call.get();
    }
}
