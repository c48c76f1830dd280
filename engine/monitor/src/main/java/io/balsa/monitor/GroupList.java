package io.balsa.monitor;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Sums up the groups of a host, for the probes and the first page of its HTTP port. */
record GroupList(List<Monitor> monitors) {
    static String pathOf(String group) {
        return "groups/" + group + "/";
    }

    /**
     * A host is live while any member is: a restart for one group would disturb all others. A failed port or monitor
     * counts for the whole host, since no member's end reports it.
     */
    Health health() {
        final List<Health> all = monitors.stream().map(Monitor::health).toList();
        if (all.size() <= 1) {
            return all.isEmpty() ? Health.STARTING : all.getFirst();
        }
        for (final Health health : all) {
            if (health.equals(Health.PORT_FAILED) || health.equals(Health.MONITOR_FAILED)) {
                return health;
            }
        }
        final long unready = all.stream().filter(health -> !health.ready()).count();
        return unready == 0 ? Health.READY : new Health(all.stream().anyMatch(Health::live), false,
            "not ready in " + unready + " of " + all.size() + " groups");
    }

    String html() {
        return monitors.stream().map(GroupList::row).collect(Collectors.joining("\n", """
            <!doctype html><html lang="en"><title>Groups · Balsa</title>
            <link rel="icon" href="data:,"><link rel="stylesheet" href="page.css">
            <main><section><h2>Groups of this host</h2>
            """, "</section></main></html>"));
    }

    private static String row(Monitor monitor) {
        final String group = escaped(monitor.group().orElseThrow());
        return "<p><a href=\"" + pathOf(group) + "\">" + group + "</a> · "
            + monitor.sample().status().role().name().toLowerCase(Locale.ROOT) + " · "
            + escaped(monitor.health().reason());
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
