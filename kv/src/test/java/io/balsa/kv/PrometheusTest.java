package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.monitor.HttpSettings;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shipped alert rules and dashboard through the real {@code promtool} and Prometheus. */
@Tag("system")
class PrometheusTest {
    private static final Path SHIPPED = Path.of("deploy/monitoring").toAbsolutePath();

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(5);

    @BeforeAll
    static void needsPrometheus() {
        if (!Stream.of("prometheus", "promtool").allMatch(program -> Stream
            .of(System.getenv("PATH").split(":")).anyMatch(folder -> Files.isExecutable(Path.of(folder, program))))) {
            final String why = "PrometheusTest did not run: install prometheus and promtool";
            System.err.println(why);
            Assumptions.abort(why);
        }
    }

    @Test
    void eachAlertFiresForItsFaultAlone() throws Exception {
        final Path cases = Path.of("src/test/resources/monitoring/alerts-test.yml");
        promtool("", "check", "rules", SHIPPED.resolve("alerts.yml").toString());
        promtool("", "test", "rules", cases.toString());
        assertEquals(matches(SHIPPED.resolve("alerts.yml"), "Balsa\\w+"), matches(cases, "Balsa\\w+"));
    }

    @Test
    @Tag("slow")
    void eachQueryOfTheDashboardAndEachMetricOfTheAlertsHasData() throws Exception {
        final Set<String> queries = matches(SHIPPED.resolve("alerts.yml"), "\\b(raft|kv|process)_\\w+");
        queries.remove("kv_tls_expiry_timestamp_seconds"); // these nodes have no certificate
        for (final JsonElement panel : JsonParser.parseString(Files.readString(SHIPPED.resolve("dashboard.json")))
            .getAsJsonObject().getAsJsonArray("panels")) {
            panel.getAsJsonObject().getAsJsonArray("targets").forEach(target -> queries.add(target.getAsJsonObject()
                .get("expr").getAsString().replace("$job", "balsa").replace("$__rate_interval", "1m")));
        }
        try (KvNode first = start(0); KvNode second = start(1); HttpClient http = HttpClient.newHttpClient();
             KvClient client = KvClient.connect(List.of(first.respAddress(), second.respAddress()), PATIENCE)) {
            final List<URI> pages = Stream.of(first, second).map(node -> URI.create(node.pageUrl().get())).toList();
            try (Child prometheus = scrape(pages)) {
                for (final String query : queries) {
                    Poll.await(query + " has data", () -> {
                        final String log = Files.readString(dir.resolve("log"));
                        assertTrue(prometheus.isAlive(), log);
                        client.increment(new byte[1], 1);
                        client.get(new byte[1]);
                        return log.contains("Server is ready") && hasData(http, query);
                    });
                }
            }
            for (final URI page : pages) {
                promtool(get(http, page.resolve("metrics")), "check", "metrics");
            }
        }
    }

    private KvNode start(int id) {
        return KvNode.start(KvNode.Options
            .builder(id, Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2)), 0, dir.resolve("node-" + id))
            .bootstrap(true).http(HttpSettings.onPort(0)).build());
    }

    private Child scrape(List<URI> pages) throws IOException {
        final Path config = Files.writeString(dir.resolve("prometheus.yml"), """
            global: {scrape_interval: 1s}
            rule_files: ['%s']
            scrape_configs: [{job_name: balsa, static_configs: [{targets: ['%s', '%s']}]}]
            """.formatted(SHIPPED.resolve("alerts.yml"), pages.get(0).getAuthority(), pages.get(1).getAuthority()));
        return Launch.of("prometheus", "--config.file=" + config, "--storage.tsdb.path=" + dir.resolve("tsdb"),
            "--web.listen-address=127.0.0.1:" + (port + 4)).outputTo(dir.resolve("log")).start();
    }

    private boolean hasData(HttpClient http, String query) throws Exception {
        final URI uri =
            URI.create("http://127.0.0.1:" + (port + 4) + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
        return JsonParser.parseString(get(http, uri)).getAsJsonObject().getAsJsonObject("data").getAsJsonArray("result")
            .asList().stream().map(series -> series.getAsJsonObject().getAsJsonArray("value").get(1).getAsString())
            .anyMatch(value -> Character.isDigit(value.charAt(0)));
    }

    private static String get(HttpClient http, URI uri) throws Exception {
        final HttpResponse<String> response =
            http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), uri + ": " + response.body());
        return response.body();
    }

    private void promtool(String input, String... arguments) throws Exception {
        Launch.of("promtool").with(List.of(arguments)).inputFrom(Files.writeString(dir.resolve("input"), input)).run()
            .expect(0);
    }

    private static Set<String> matches(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(Files.readString(file)).results().map(found -> found.group())
            .collect(Collectors.toCollection(TreeSet::new));
    }
}
