package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;
import java.util.zip.GZIPInputStream;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The monitors of a host's groups, behind one HTTP port. */
@Tag("system")
class HostedMonitorsTest {
    @TempDir
    private Path dir;
    private BalsaHost host;
    private MonitorServer http;

    @BeforeEach
    void open() {
        host = BalsaHost.of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), dir).open();
        http = MonitorServer.open(new HttpSettings("127.0.0.1", 0, Set.of(), Map.of(0, "127.0.0.1:8400")));
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(http, host);
    }

    private RaftNode<Long> start(String name) {
        return host.group(name).bootstrap(true).start((index, term, command, offset, length) -> index);
    }

    private Monitor show(RaftNode<Long> node, String name) {
        Monitor monitor = Monitor.of(node).directory(dir.resolve(name)).start();
        http.serve(monitor, Access.OPEN);
        return monitor;
    }

    private String assertAnswers(String path, int status, String words) throws IOException {
        final String answer = Watched.ask(http, "GET " + path, "Host: localhost");
        assertTrue(answer.startsWith("HTTP/1.1 " + status) && answer.contains(words), answer);
        return answer;
    }

    @Test
    void onePortShowsAllGroupsAndEachAlone() throws IOException {
        final RaftNode<Long> ofA = start("a");
        final Monitor a = show(ofA, "a");
        final Monitor b = show(start("b"), "b");
        Poll.await("both groups are ready", () -> a.health().ready() && b.health().ready() && b.disk().isPresent());
        final String all = assertAnswers("/metrics", 200, "raft_live{group=\"a\"} 1\nraft_live{group=\"b\"} 1\n");
        assertEquals(List.of(), all.lines().filter(line -> line.matches("raft_(?!\\w+\\{group=).*")).toList());
        assertFalse(assertAnswers("/groups/b/metrics", 200, "group=\"b\"").contains("group=\"a\""));
        assertAnswers("/", 200, "href=\"groups/b/\"");
        assertAnswers("/groups/b/", 200, "page.js");
        assertTrue(assertAnswers("/groups/b/state", 200, "\"name\":\"b\"").contains(":8400/groups/b/"));
        assertAnswers("/ready", 200, "ready");
        try (MicrometerMetrics metrics = new MicrometerMetrics(b)) {
            final SimpleMeterRegistry registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            assertEquals(List.of("b"),
                registry.getMeters().stream().map(meter -> meter.getId().getTag("group")).distinct().toList());
        }

        ofA.close();
        Poll.await("the monitor sees the stop", () -> !a.health().live());
        assertAnswers("/live", 200, "live");
        assertAnswers("/ready", 503, "not ready in 1 of 2 groups");
        assertAnswers("/groups/a/live", 503, "stopped");
        a.close();
        assertAnswers("/ready", 200, "ready");
        assertAnswers("/groups/a/", 404, "no such group");
    }

    @Test
    void aScrapeOfManyGroupsIsCompressedAndMayLeaveOutBuckets() throws IOException {
        show(start("a"), "a");
        show(start("b"), "b");
        final String all = Watched.ask(http, "GET /metrics", "Host: localhost", "Accept-Encoding: gzip;q=0.0, br");
        final String forces = "raft_fsync_duration_seconds";
        final String few = assertAnswers("/metrics?buckets=" + forces + "&buckets=other", 200,
            "raft_snapshot_create_duration_seconds_bucket{group=\"b\",le=\"+Inf\"} 0");
        assertEquals(List.of(forces + "_bucket"), few.lines().filter(line -> line.contains(",le=\"0"))
            .map(line -> line.substring(0, line.indexOf('{'))).distinct().toList());
        assertTrue(all.contains("raft_snapshot_create_duration_seconds_bucket{group=\"b\",le=\"0"));
        assertFalse(assertAnswers("/metrics?buckets=none", 200, forces + "_sum").contains(",le=\"0"));
        assertAnswers("/metrics?buckets=a,b", 400, "one histogram");

        final URLConnection scrape = URI.create(http.url()).resolve("/metrics").toURL().openConnection(Proxy.NO_PROXY);
        scrape.setRequestProperty("Accept-Encoding", "br, gzip");
        assertEquals("gzip", scrape.getContentEncoding());
        try (InputStream body = new GZIPInputStream(scrape.getInputStream())) {
            final String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(text.contains("raft_live{group=\"b\"}"), text);
            assertTrue(scrape.getContentLength() < text.length() / 5);
        }
    }

    @Test
    void eachGroupKeepsItsAccessAndItsFaultySource() throws IOException {
        http.serve(Monitor.of(start("a")).metrics(sink -> sink.gauge("bad", "", 1, "no name", "")).start(),
            Access.OPEN);
        final Monitor b = show(start("b"), "b");
        assertFalse(assertAnswers("/metrics", 200, "raft_live{group=\"b\"}").contains("bad{"));
        http.serve(b, client -> Access.Verdict.NEEDS_LOGIN);
        for (final String path : List.of("/", "/metrics", "/groups/b/state", "/groups/b/metrics")) {
            assertAnswers(path, 401, "password");
        }
        assertAnswers("/groups/a/state", 200, "\"name\":\"a\"");
    }

    @Test
    void aSourcesOwnLabelGroupKeepsTheSeriesApart() throws IOException {
        for (final String name : List.of("a", "b")) {
            http.serve(Monitor.of(start(name)).metrics(sink -> sink.gauge("lag", "", 1, "group", "mail")).start(),
                Access.OPEN);
        }
        assertAnswers("/metrics", 200, """
            lag{group="a",exported_group="mail"} 1
            lag{group="b",exported_group="mail"} 1
            """);
    }

    @Test
    void eachGroupWhoseSourceThrowsAnErrorIsLoggedOnce() throws IOException {
        final List<String> causes = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(Monitor.class.getName());
        logger.setFilter(line -> !(line.getThrown() instanceof LinkageError e && causes.add(e.getMessage())));
        try {
            for (final String name : List.of("a", "b")) {
                http.serve(Monitor.of(start(name)).metrics(sink -> {
                    throw new NoClassDefFoundError(name);
                }).start(), Access.OPEN);
                assertAnswers("/metrics", 200, "raft_live{group=\"" + name);
            }
            Poll.await("the second cause is logged", () -> causes.contains("b"));
            assertEquals(List.of("a", "b"), causes);
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void readingsThatHangTakeNoThreadsAndHoldUpNoOther() throws InterruptedException {
        final RaftNode<Long> node = start("hung");
        final Thread binder = Thread.currentThread();
        final CountDownLatch hanging = new CountDownLatch(100);
        final CompletableFuture<Boolean> released = new CompletableFuture<>();
        try {
            for (int i = 0; i < 100; i++) {
                final Monitor monitor = Monitor.of(node).directory(dir).metrics(sink -> {
                    if (!Thread.currentThread().equals(binder)) {
                        hanging.countDown();
                        released.join();
                    }
                }).start();
                new MicrometerMetrics(monitor).bindTo(new SimpleMeterRegistry());
            }
            hanging.await();
            assertEquals(List.of(), Thread.getAllStackTraces().keySet().stream().map(Thread::getName)
                .filter(name -> name.matches("hung-0-(monitor|disk)")).toList());
        } finally {
            released.complete(true);
        }
    }
}
