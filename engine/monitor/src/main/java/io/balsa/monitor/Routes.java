package io.balsa.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.monitor.Exchange.Reply;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Membership;

/** Answers the requests to the HTTP port of a node or a host. All of them only read. */
final class Routes {
    private static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final String PAGE = "io/balsa/monitor/page/";
    private static final String SCRIPT = "text/javascript";
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; "
        + "connect-src *; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    private static final Pattern AFTER = Pattern.compile("after=(\\d{1,18})");
    private static final Pattern BUCKETS = Pattern.compile("(?:^|&)buckets=([^&]*)");
    private static final Pattern OF_GROUP = Pattern.compile("/groups/([^/]+)(/.*)");
    private static final String BASIC = "Basic ";

    private record Served(Monitor monitor, Access access, AtomicBoolean warned) {
    }

    private final Addresses addresses;
    private final AtomicBoolean warned = new AtomicBoolean();
    /** By the name of the hosted group; a single member has the empty name. */
    private final Map<String, Served> served = new ConcurrentSkipListMap<>();

    Routes(Addresses addresses) {
        this.addresses = addresses;
    }

    void serve(Monitor monitor, Access access) {
        dropClosed();
        served.put(monitor.group().orElse(""), new Served(monitor, access, new AtomicBoolean()));
    }

    private void dropClosed() {
        served.values().removeIf(each -> each.monitor.group().isPresent() && each.monitor.isClosed());
    }

    Reply answer(Exchange exchange) throws IOException {
        exchange.add("Cache-Control", "no-store");
        exchange.add("X-Content-Type-Options", "nosniff");
        exchange.add("Content-Security-Policy", POLICY);
        try {
            return exchange.isWellFormed() ? route(exchange)
                : Reply.line(400, "send a request of HTTP/1.1 whose headers are shorter than 64 KiB");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the request was abandoned", e);
        } catch (RuntimeException e) {
            warnOnce(warned, "an HTTP request failed and got status 500", e);
            return Reply.line(500, "the request failed; see the node's log");
        }
    }

    private static void warnOnce(AtomicBoolean warned, String event, Throwable cause) {
        if (!warned.getAndSet(true)) {
            GuardedLogger.of(Monitor.class).log(System.Logger.Level.WARNING, event + "; this is logged once", cause);
        }
    }

    private Reply route(Exchange exchange) throws IOException, InterruptedException {
        if (!List.of("GET", "HEAD", "OPTIONS").contains(exchange.method())) {
            exchange.add("Allow", "GET, HEAD, OPTIONS");
            return Reply.line(405, "this port only reads; use GET");
        }
        dropClosed();
        final Matcher ofGroup = OF_GROUP.matcher(exchange.path());
        if (!ofGroup.matches()) {
            return route(exchange, exchange.path(), List.copyOf(served.values()));
        }
        final Served group = served.get(ofGroup.group(1));
        return group == null ? Reply.line(404, "this port shows no such group; / lists its groups")
            : route(exchange, ofGroup.group(2), List.of(group));
    }

    private Reply route(Exchange exchange, String path, List<Served> nodes) throws IOException, InterruptedException {
        final Health health = listOf(nodes).health();
        return switch (path) {
            case "/live" -> health.live() ? Reply.line(200, "live") : Reply.line(503, health.reason());
            case "/ready" -> Reply.line(health.ready() ? 200 : 503, health.reason());
            default -> nodes.isEmpty() ? Reply.line(503, "the node is starting; try again")
                : show(exchange, path, nodes);
        };
    }

    private static GroupList listOf(List<Served> nodes) {
        return new GroupList(nodes.stream().map(Served::monitor).toList());
    }

    private Reply show(Exchange exchange, String path, List<Served> nodes) throws IOException, InterruptedException {
        final List<Membership.Member> members = nodes.stream()
            .flatMap(node -> node.monitor.sample().status().members().membership().members().stream()).toList();
        if (!addresses.acceptsHost(exchange.header("Host"), members)) {
            return Reply.line(421, "this node does not know the name in the Host header; use its IP address, or add "
                + "the name to --http-hosts");
        }
        if (addresses.acceptsOrigin(exchange.header("Origin"), members)) {
            exchange.add("Access-Control-Allow-Origin", exchange.header("Origin"));
            exchange.add("Access-Control-Allow-Headers", "Authorization");
            exchange.add("Access-Control-Allow-Credentials", "true"); // for client certificates
        }
        if (exchange.method().equals("OPTIONS")) {
            return Reply.line(200, "use GET");
        }
        final Served node = nodes.getFirst();
        final boolean isOfHost = node.monitor.group().isPresent() && path.equals(exchange.path());
        return switch (path) {
            case "/metrics" -> refusal(exchange, nodes).orElseGet(() -> metrics(exchange, nodes));
            // Basic would open the browser's dialog for each member; the page asks once for all of them.
            case "/state" -> isOfHost ? Reply.line(404, "name a group, as in /groups/NAME/state")
                : refusal(exchange, node.access, "Form").orElseGet(() -> state(exchange, node.monitor));
            case "/" -> isOfHost
                ? refusal(exchange, nodes).orElseGet(() -> new Reply(200, "text/html", listOf(nodes).html()))
                : resource(PAGE + "index.html", "text/html");
            case "/page.css" -> resource(PAGE + "page.css", "text/css");
            case "/page.js", "/cluster.js", "/charts.js", "/format.js" -> resource(PAGE + path.substring(1), SCRIPT);
            case "/uplot.js" -> resource(UPLOT + "uPlot.iife.min.js", SCRIPT);
            case "/uplot.css" -> resource(UPLOT + "uPlot.min.css", "text/css");
            default -> Reply.line(404, "no such path; there are /, /metrics, /live and /ready");
        };
    }

    private static Reply metrics(Exchange exchange, List<Served> nodes) {
        final List<String> named = BUCKETS.matcher(exchange.query()).results().map(found -> found.group(1)).toList();
        if (!named.stream().allMatch(name -> name.matches("\\w+"))) {
            return Reply.line(400, "buckets takes the name of one histogram, or none; repeat it for several");
        }
        final PrometheusText text = named.isEmpty() ? new PrometheusText() : new PrometheusText(named::contains);
        for (final Served node : nodes) {
            try {
                node.monitor.collect(text);
            } catch (RuntimeException | Error e) { // one group's source must not hide the other groups
                if (node.monitor.group().isEmpty()) {
                    throw e;
                }
                warnOnce(node.warned, "a source of metrics of group " + node.monitor.group().orElseThrow()
                    + " failed, so its metrics are left out", e);
            }
        }
        text.addJvm();
        if (nodes.size() > 1) {
            exchange.compressIfAccepted();
        }
        return new Reply(200, PrometheusText.CONTENT_TYPE, text.toString());
    }

    private Reply state(Exchange exchange, Monitor monitor) {
        final Matcher after = AFTER.matcher(exchange.query());
        return new Reply(200, "application/json",
            PageState.of(monitor, addresses, after.matches() ? Long.parseLong(after.group(1)) : 0).json());
    }

    private static Reply resource(String name, String type) throws IOException {
        try (InputStream bytes = Routes.class.getClassLoader().getResourceAsStream(name)) {
            return new Reply(200, type, new String(Objects.requireNonNull(bytes, name).readAllBytes(), UTF_8));
        }
    }

    private static Optional<Reply> refusal(Exchange exchange, List<Served> nodes) throws InterruptedException {
        for (final Access access : nodes.stream().map(Served::access).distinct().toList()) {
            final Optional<Reply> refusal = refusal(exchange, access, "Basic");
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private static Optional<Reply> refusal(Exchange exchange, Access access, String scheme)
        throws InterruptedException {
        return switch (access.check(new Access.Client(exchange.client(),
            login(exchange.header("Authorization")), exchange.hasCertificate()))) {
            case ALLOWED -> Optional.empty();
            case NEEDS_LOGIN -> {
                exchange.add("WWW-Authenticate", scheme + " realm=\"balsa\", charset=\"UTF-8\"");
                yield Optional.of(Reply.line(401, "give a user's name and password, by HTTP Basic authentication"));
            }
            case NEEDS_CERTIFICATE -> Optional.of(Reply.line(403, "show a client certificate that this node trusts"));
            case UNKNOWN -> Optional.of(Reply.line(503, "this node cannot check who has access now; try again"));
        };
    }

    /** Takes a malformed header for a missing one. */
    private static Optional<Access.Login> login(String header) {
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            final String[] parts =
                new String(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8).split(":", 2);
            return parts.length == 2 ? Optional.of(new Access.Login(parts[0], parts[1])) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
