package io.balsa.benchmarks.drill;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the outcome of a run, and says it in lines of text.
 *
 * @param title   the command line
 * @param summary the counts of the load
 */
record Report(String title, String summary, Journal journal, List<Latencies> latencies, Resources resources,
              boolean judgesGrowth, long endNs) {
    private static final int OUTAGES_LISTED = 10;

    /** Returns all reasons why the drill is failed. */
    List<String> findings() {
        final Stream<String> growth = resources.trends().stream().filter(trend -> judgesGrowth && !trend.isFlat())
            .map(trend -> String.format(Locale.ROOT, "%s grows: %s, by %.1f in the last third of the run", trend.node(),
                trend.kind().title, trend.growth()));
        return Stream.concat(journal.findings().stream(), growth).toList();
    }

    String verdict() {
        final int findings = findings().size();
        if (findings > 0) {
            return "FAILED: " + findings + (findings == 1 ? " finding" : " findings");
        }
        final String growth = resources.samples().isEmpty() ? ""
            : judgesGrowth ? "; all resources stay flat" : "; too short to judge growth, which takes "
                + TimeUnit.NANOSECONDS.toMinutes(Resources.SHORTEST_JUDGED_NS) + " minutes";
        return "PASSED: no anomaly in " + journal.incidents().size() + " faults" + growth;
    }

    String faultCounts() {
        return journal.incidents().stream()
            .collect(Collectors.groupingBy(Journal.Incident::fault, TreeMap::new, Collectors.counting())).entrySet()
            .stream().map(count -> count.getValue() + " " + count.getKey()).collect(Collectors.joining(", "));
    }

    /** Returns a row for each of the longest outages: length, group, start, and the faults that overlapped it. */
    List<List<String>> longestOutages() {
        return latencies.stream().flatMap(group -> group.outages().stream())
            .sorted(Comparator.comparingLong(Latencies.Outage::lengthNs).reversed()).limit(OUTAGES_LISTED)
            .map(outage -> List.of(String.format(Locale.ROOT, "%.1f s", outage.lengthNs() / 1e9), outage.group(),
                Journal.time(outage.fromNs()), causes(outage)))
            .toList();
    }

    private String causes(Latencies.Outage outage) {
        final List<Journal.Incident> faults = journal.during(outage.group(), outage.fromNs(), outage.toNs());
        return faults.isEmpty() ? "no fault" : faults.stream().map(Object::toString).collect(Collectors.joining("; "));
    }

    /** Returns a row for each resource, of the node where it grew most. */
    List<List<String>> growth() {
        return Stream.of(Resources.Kind.values()).flatMap(kind -> resources.trends().stream()
            .filter(trend -> trend.kind() == kind).max(Comparator.comparingDouble(Resources.Trend::growth)).stream())
            .map(trend -> List.of(trend.kind().title, trend.node(), range(trend.middle()), range(trend.last()),
                trend.isFlat() ? "flat" : "grows"))
            .toList();
    }

    private static String range(DoubleSummaryStatistics part) {
        return String.format(Locale.ROOT, "%.1f to %.1f", part.getMin(), part.getMax());
    }

    List<String> lines() {
        final List<String> lines = new ArrayList<>(List.of("", "load: " + summary));
        if (!journal.incidents().isEmpty()) {
            lines.add("faults: " + faultCounts());
        }
        lines.add(longestOutages().isEmpty() ? "no outage" : "the longest outages:");
        longestOutages().forEach(row -> lines.add(String.format("%8s  %-7s at %7s  %s", row.toArray())));
        growth().forEach(row -> lines.add(String.format("%-27s %-10s %s, then %s: %s", row.toArray())));
        findings().stream().limit(OUTAGES_LISTED).forEach(text -> lines.add(text.lines().findFirst().orElse("")));
        lines.add(verdict());
        return lines;
    }
}
