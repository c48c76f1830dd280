package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.balsa.harness.report.Chart;
import io.balsa.harness.report.Svg;

/** Writes the report of a run as one HTML page that loads nothing. */
final class Page {
    /** Each chart of latency spans at most this, so that single faults stay readable in a long run. */
    private static final long CHART_SECONDS = 600;
    private static final int MAX_FINDINGS = 50;
    private static final String HEAD = """
        <!DOCTYPE html>
        <html lang="en"><meta charset="utf-8"><title>Balsa drill</title>
        <style>
        body { font: 15px/1.4 sans-serif; max-width: 1100px; margin: 2em auto; padding: 0 1em; color: #222 }
        svg { max-width: 100%; height: auto }
        table { border-collapse: collapse }
        th, td { text-align: left; padding: 2px 1.5em 2px 0; border-bottom: 1px solid #ddd }
        pre { overflow: auto; background: #f6f6f6; padding: 0.5em }
        .passed { color: #0b6e4f } .failed { color: #c1272d }
        </style>
        """;

    private final Report report;
    private final StringBuilder html = new StringBuilder(HEAD);

    private Page(Report report) {
        this.report = report;
    }

    static String of(Report report) {
        return new Page(report).write();
    }

    private String write() {
        final List<String> findings = report.findings();
        html.append("<h1 class=\"").append(findings.isEmpty() ? "passed" : "failed").append("\">")
            .append(Svg.escaped(report.verdict())).append("</h1>\n");
        element("pre", report.title());
        element("p", report.summary());
        findings.stream().limit(MAX_FINDINGS).forEach(finding -> element("pre", finding));
        table("The longest outages", List.of("no write acknowledged for", "group", "from", "faults that overlapped"),
            report.longestOutages());
        table("Growth", List.of("resource", "node that grew most", "middle third", "last third", "verdict"),
            report.growth());
        report.resources().samples().forEach((kind, nodes) -> {
            final Chart chart = Chart.overTime("", "minutes", false);
            nodes.forEach((node, all) -> all.forEach(sample -> chart.point(node, sample.ns() / 60e9, sample.value())));
            html.append(Chart.beside(kind.title, List.of(chart)));
        });
        element("h2", "Latency");
        element("p", "Each second's median and slowest operation, answered or not, drawn where it ended. "
            + "A fault is shaded until its group was healthy again.");
        for (long from = 0; from * 1e9 < report.endNs(); from += CHART_SECONDS) {
            for (Latencies group : report.latencies()) {
                latency(group, from);
            }
        }
        table("Faults", List.of("from", "until", "fault"), report.journal().incidents().stream()
            .map(fault -> List.of(Journal.time(fault.fromNs()),
                fault.toNs() == Long.MAX_VALUE ? "never healed" : Journal.time(fault.toNs()), fault.toString()))
            .toList());
        return html.append("</html>\n").toString();
    }

    private void latency(Latencies group, long from) {
        final Chart chart = Chart.overTime("ms", from == 0 ? "seconds" : "seconds after minute " + from / 60, true);
        final long fromNs = TimeUnit.SECONDS.toNanos(from);
        final long toNs = Math.min(report.endNs(), TimeUnit.SECONDS.toNanos(from + CHART_SECONDS));
        for (Latencies.Second second : group.seconds()) {
            final long at = second.number() - from;
            if (at >= 0 && at < CHART_SECONDS) {
                chart.point("median", at + 0.5, Math.max(0.1, second.medianNs() / 1e6));
                chart.point("slowest", at + 0.5, Math.max(0.1, second.slowestNs() / 1e6));
            }
        }
        for (Journal.Incident fault : report.journal().during(group.group(), fromNs, toNs)) {
            chart.band(fault.toString(), fault.group().equals(Journal.LINK) ? 2 : 0,
                Math.max(0, fault.fromNs() - fromNs) / 1e9, (Math.min(toNs, fault.toNs()) - fromNs) / 1e9);
        }
        html.append(Chart.beside("the " + group.group(), List.of(chart)));
    }

    private void table(String title, List<String> columns, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        element("h2", title);
        html.append("<table>\n<tr>");
        columns.forEach(column -> element("th", column));
        for (List<String> row : rows) {
            html.append("<tr>");
            row.forEach(cell -> element("td", cell));
        }
        html.append("</table>\n");
    }

    private void element(String tag, String text) {
        html.append('<').append(tag).append('>').append(Svg.escaped(text)).append("</").append(tag).append(">\n");
    }
}
