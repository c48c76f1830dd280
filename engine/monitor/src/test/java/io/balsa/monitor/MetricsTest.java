package io.balsa.monitor;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsTest {
    @TempDir
    private Path dir;
    private final Gated machine = new Gated();

    /** Has no state, and applies commands while its gate is open. */
    private static final class Gated implements StateMachine<Long> {
        volatile boolean open = true;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            Poll.await("the gate opens", () -> open);
            return index;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> out.write(1));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            assertEquals(1, state.read());
        }
    }

    @Test
    @Tag("system")
    void theExampleOfTheManualLabelsItsMetrics() {
        final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        final int port = 0;
        try (Watched one = Watched.alone(dir, machine, true).ready()) {
            final RaftNode<?> node = one.node();
            Monitor monitor = Monitor.of(node).directory(dir).start(); // monitor.health() for probes of your own
            MonitorServer http = MonitorServer.open(HttpSettings.onPort(port)).serve(monitor, Access.OPEN);
            MicrometerMetrics metrics = new MicrometerMetrics(monitor, "group", "orders");
            metrics.bindTo(registry);
            try (monitor; http; metrics) {
                assertEquals(1.0, series(registry.scrape()).get("raft_is_leader{group=\"orders\"}"));
            }
        }
    }

    @Test
    @Tag("system")
    void prometheusTextAndMicrometerCountTheSameWorkUnderTheSameNames() {
        final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Watched one = Watched.alone(dir, machine, true).ready();
             MicrometerMetrics binder = new MicrometerMetrics(one.monitor())) {
            binder.bindTo(registry);
            IntStream.range(0, 20).forEach(i -> one.node().propose(new byte[1], PATIENCE));
            one.node().propose(new byte[16 << 20], PATIENCE);
            one.node().awaitReadable(Reading.LEADER, PATIENCE);
            one.node().takeSnapshot().join();
            one.monitor().refresh();

            final PrometheusText text = new PrometheusText();
            one.monitor().collect(text);
            final Map<String, Double> own = series(text.toString());
            final Map<String, Double> bound = series(registry.scrape());
            bound.keySet().removeIf(name -> name.contains("_seconds_max"));
            assertEquals(own.keySet(), bound.keySet());
            Map.of("raft_proposals_committed_total", 20, "raft_proposals_rejected_total{reason=\"too_large\"}", 1,
                "raft_read_duration_seconds_count{consistency=\"linearizable\"}", 1, "raft_proposals_pending", 0,
                "raft_snapshot_create_duration_seconds_count", 1, "raft_leader_changes_total", 1,
                "raft_log_segments", 1, "raft_has_leader", 1).forEach((name, value) -> {
                    assertEquals(value.doubleValue(), own.get(name), name);
                    assertEquals(value.doubleValue(), bound.get(name), name);
                });
            assertTrue(own.get("raft_fsync_duration_seconds_count") >= 20);
            assertTrue(own.get("raft_propose_duration_seconds_count{stage=\"total\"}") >= 1);
            own.keySet().stream().filter(name -> name.startsWith("raft_propose_duration"))
                .forEach(name -> assertEquals(own.get(name), bound.get(name), 1e-6, name));
        }
        assertEquals(List.of(), registry.getMeters());
    }

    @Test
    @Tag("system")
    void aGroupWithALeaseCountsItsReadsByLease() {
        try (Watched one = Watched.alone(dir, machine, true).ready()) {
            Poll.await("the level allows a lease", () -> one.node().leadership().level() >= Levels.LEADER_POLICY);
            assertInstanceOf(ChangeOutcome.Done.class, one.node().setLease(Duration.ofMillis(100), PATIENCE));
            assertInstanceOf(LookOutcome.Seen.class, one.node().look(() -> 1, Reading.LEASE, PATIENCE));
            one.monitor().refresh();
            final PrometheusText text = new PrometheusText();
            one.monitor().collect(text);
            final Map<String, Double> own = series(text.toString());
            assertEquals(1, own.get("raft_lease_reads_total") + own.get("raft_lease_fallbacks_total"));
            assertTrue(own.containsKey("raft_lease_drops_total"));
        }
    }

    @Test
    @Tag("system")
    void aGroupWithSessionsWeighsItsReplies() {
        final StateMachine<Long> echo = (index, term, command, offset, length) -> (long) length;
        final Codec<Long> padded = Codec.of(length -> new byte[length.intValue()], bytes -> (long) bytes.length);
        final SessionLimits limits = SessionLimits.DEFAULT.withReplyBytes(100);
        try (Watched one = Watched.alone(dir, ExactlyOnce.of(echo, padded, limits), true).ready()) {
            one.node().submit(new byte[101], PATIENCE).orElseThrow();
            one.node().submit(new byte[60], PATIENCE).orElseThrow();
            one.monitor().refresh();
            final PrometheusText text = new PrometheusText();
            one.monitor().collect(text);
            final Map<String, Double> own = series(text.toString());
            assertEquals(List.of(60.0, 100.0, 1.0), List.of(own.get("raft_replies_bytes"),
                own.get("raft_replies_max_bytes"), own.get("raft_replies_dropped_total")));
        }
    }

    @Test
    @Tag("system")
    void versionsShowOnceAMemberDeclaresOne() {
        final RaftMetrics plain;
        try (Watched one = Watched.alone(dir, machine, true).ready()) {
            plain = one.node().metrics();
        }
        assertEquals(Map.of(), versionSeries(plain, plain.versions()));
        assertEquals(Map.of("raft_version", 3.0, "raft_version_requested", 4.0, "raft_version_stored_by_all", 2.0,
            "raft_version_oldest", 1.0, "raft_version_newest", 5.0, "raft_version_stored", 3.0,
            "raft_peer_version_oldest{peer=\"7\"}", 0.0, "raft_peer_version_newest{peer=\"7\"}", 6.0,
            "raft_peer_version_stored{peer=\"7\"}", 2.0),
            versionSeries(plain, new Versions(3, 4,
                Map.of(0, new Versions.Member(1, 5, 3), 7, new Versions.Member(0, 6, 2)), OptionalInt.of(2))));
    }

    @Test
    @Tag("system")
    void aDifferenceWithoutAHashSetsItsGaugeAndLeavesTheProbesAlone() throws IOException {
        final AtomicReference<Optional<String>> difference = new AtomicReference<>(Optional.of("they differ"));
        try (Watched one = Watched.alone(dir, machine, true).ready();
             Monitor monitor = one.monitorWith(difference::get)) {
            final MonitorServer http = one.http().serve(monitor, Access.OPEN);
            Poll.await("the new monitor sees the founding's last entries applied", () -> {
                monitor.refresh();
                return monitor.health().ready();
            });
            final String metrics = Watched.ask(http, "GET /metrics", "Host: localhost");
            assertTrue(metrics.contains("\nraft_state_differs 1") && metrics.contains("\nraft_state_diverged 0"));
            assertEquals(Health.READY, monitor.health());
            assertTrue(Watched.ask(http, "GET /ready", "Host: localhost").startsWith("HTTP/1.1 200"));
            assertTrue(Watched.ask(http, "GET /live", "Host: localhost").startsWith("HTTP/1.1 200"));

            difference.set(Optional.empty());
            monitor.refresh();
            assertTrue(Watched.ask(http, "GET /metrics", "Host: localhost").contains("\nraft_state_differs 0"));
        }
    }

    private static Map<String, Double> versionSeries(RaftMetrics rest, Versions versions) {
        final PrometheusText text = new PrometheusText();
        new RaftSeries(new RaftMetrics(rest.status(), 0, 0, rest.leaderCommitIndex(), rest.elections(), rest.calls(),
            rest.stages(), rest.disk(), rest.followers(), rest.clockOffsets(), rest.leases(), rest.replies(),
            rest.pendingForce(), 0, versions, Optional.empty()), text).write(Health.notReady("unused"), false,
                Optional.empty());
        final Map<String, Double> found = series(text.toString());
        found.keySet().removeIf(name -> !name.contains("version"));
        return found;
    }

    private static Map<String, Double> series(String text) {
        final Pattern bound = Pattern.compile("(?<=le=\")\\d[^\"]*");
        final Map<String, Double> values = new TreeMap<>();
        text.lines().filter(line -> !line.startsWith("#")).map(line -> line.split(" ")).forEach(words -> values.put(
            bound.matcher(words[0]).replaceAll(number -> Double.valueOf(number.group()).toString()),
            Double.valueOf(words[1])));
        return values;
    }

    @Test
    @Tag("system")
    void flightRecorderGetsElectionsForcesSnapshotsAndSlowApplies() throws IOException {
        final Path file = dir.resolve("node.jfr");
        final long slowIndex;
        try (Recording recording = new Recording()) {
            recording.enable("io.balsa.Force").withoutThreshold();
            recording.start();
            try (Watched one = Watched.alone(dir, machine, true).ready()) {
                machine.open = false;
                final CompletableFuture<Outcome<Long>> slow = one.node().proposeAsync(new byte[1]);
                Poll.await("the call counts as slow", () -> one.node().status().slowApplies().count() > 0);
                machine.open = true;
                slowIndex = ((Outcome.Committed<Long>) slow.join()).index();
                one.node().takeSnapshot().join();
            }
            Watched.alone(dir, machine, false).ready().close();
            recording.dump(file);
        }

        final Map<String, List<RecordedEvent>> events = RecordingFile.readAllEvents(file).stream()
            .sorted(Comparator.comparing(RecordedEvent::getEndTime))
            .collect(Collectors.groupingBy(event -> event.getEventType().getName()));
        assertEquals(List.of(1L, 2L), events.get("io.balsa.Election").stream().map(e -> e.getLong("term")).toList());
        assertEquals(List.of("write", "restore"),
            events.get("io.balsa.Snapshot").stream().map(e -> e.getString("action")).toList());
        assertEquals(slowIndex, events.get("io.balsa.SlowApply").getFirst().getLong("index"));
        assertTrue(events.get("io.balsa.Force").stream().map(RecordedEvent::getDuration).distinct().count() > 2);
    }

    @Test
    @Tag("system")
    void aNodeThatReplaysItsLogIsLiveAndNotReadyAndSaysWhy() {
        try (Watched first = Watched.alone(dir, machine, true).ready()) {
            first.node().propose(new byte[1], PATIENCE);
        }
        machine.open = false;
        final Watched again = Watched.alone(dir, machine, false);
        try (again) {
            Poll.await("the diagnosis names the replay", () -> {
                again.monitor().refresh();
                assertFalse(again.monitor().health().ready());
                return Diagnosis.ofSelf(again.monitor().sample()).toString().contains("state machine is behind");
            });
            assertEquals(Health.notReady("catching up"), again.monitor().health());
            machine.open = true;
            again.ready();
        }
        Poll.await("the monitor sees the stop", () -> !again.monitor().health().live());
    }

    @Test
    void metricsOfAServiceAreGroupedEscapedAndChecked() {
        final PrometheusText text = new PrometheusText();
        text.gauge("a", "Two\nlines.", 1e10, "path", "\"\\\n");
        text.counter("b_total", "B.", 0.25);
        text.gauge("a", "Two\nlines.", Double.NaN, "path", "");

        assertEquals(List.of("# HELP a Two\\nlines.", "# TYPE a gauge", "a{path=\"\\\"\\\\\\n\"} 10000000000",
            "a{path=\"\"} NaN", "# HELP b_total B.", "# TYPE b_total counter", "b_total 0.25"),
            text.toString().lines().toList());
        assertThrows(IllegalArgumentException.class, () -> text.gauge("a.b", "", 1));
        assertThrows(IllegalArgumentException.class, () -> text.gauge("a", "", 1, "path"));
    }
}
