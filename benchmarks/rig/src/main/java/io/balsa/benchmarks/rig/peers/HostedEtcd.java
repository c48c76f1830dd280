package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.rig.load.Subject;

/** Runs etcd on hosts. Each start of a member is a new process, since etcd needs no warm-up. */
public final class HostedEtcd implements HostedMembers {
    private static final int TIMEOUT_MS = 2_000;

    private final Processes processes;
    private volatile boolean snapshots;

    public HostedEtcd(Hosts hosts, Setting setting) {
        processes = new Processes(id -> {
            final List<String> command = new ArrayList<>(EtcdProgram.command(id, setting));
            command.addAll(List.of("--pre-vote", "--listen-metrics-urls", metricsUrl(id)));
            if (snapshots) {
                command.add("--snapshot-count=" + HostedMembers.MISSED_WRITES / 2);
            }
            return hosts.on(id, command);
        });
    }

    @Override
    public boolean compactsByRestart() {
        return true;
    }

    @Override
    public void start(int id, boolean snapshots) throws IOException {
        this.snapshots = snapshots;
        processes.start(id);
    }

    @Override
    public void stop(int id) {
        processes.kill(id);
    }

    @Override
    public Optional<Progress> progress(int id) {
        try {
            final String metrics = metrics(id);
            return Optional.of(new Progress(value(metrics, "server_is_leader") == 1,
                value(metrics, "server_leader_changes_seen_total"), value(metrics, "server_proposals_applied_total")));
        } catch (IOException down) {
            return Optional.empty();
        }
    }

    /** A running etcd keeps 5,000 entries, and all for 30 s after it has sent a snapshot. A restart drops them. */
    @Override
    public void compact(int leader, int absent) throws IOException {
        for (int id = 0; id < Subject.NODES; id++) {
            if (id != absent) {
                processes.kill(id);
                processes.start(id);
            }
        }
    }

    /** Counts the whole database file, which etcd sends with its free pages. */
    @Override
    public long snapshotBytes(int leader, int stateBytes) throws IOException {
        return value(metrics(leader), "mvcc_db_total_size_in_bytes");
    }

    private static String metricsUrl(int id) {
        return "http://" + Ports.address(id, Ports.CONTROL);
    }

    /** Asks at a port of their own: the clients' port of a member that needed a snapshot opens only after 7 s. */
    private static String metrics(int id) throws IOException {
        final URLConnection request = URI.create(metricsUrl(id) + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        request.setConnectTimeout(TIMEOUT_MS);
        request.setReadTimeout(TIMEOUT_MS);
        try (InputStream answer = request.getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static long value(String metrics, String name) {
        final String start = "\netcd_" + name + ' ';
        final int at = metrics.indexOf(start);
        if (at < 0) {
            throw new IllegalStateException("this etcd has no metric etcd_" + name + ": use 3.4 or newer");
        }
        return (long) Double.parseDouble(metrics.substring(at + start.length(), metrics.indexOf('\n', at + 1)));
    }

    @Override
    public Subject client() {
        return new EtcdSubject(Nodes.RUNNING, false);
    }

    @Override
    public long cpuNs() {
        return processes.otherCpuNs();
    }

    @Override
    public void close() {
        processes.close();
    }
}
