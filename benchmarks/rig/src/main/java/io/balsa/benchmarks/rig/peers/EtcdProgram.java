package io.balsa.benchmarks.rig.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The program etcd, where it is installed, and how its nodes are started. */
final class EtcdProgram {
    /** About a second of writes on two cores: etcd has no request for a snapshot of its log. */
    static final int TRIM_ENTRIES = 10_000;

    private EtcdProgram() {
    }

    static Processes processes(Setting setting) {
        return new Processes(id -> command(id, setting));
    }

    static List<String> command(int id, Setting setting) {
        final String etcd = Programs.find("etcd").orElseThrow(() -> new IllegalStateException(
            "etcd is not on the PATH: install etcd-server or name it in $ETCD")).toString();
        final List<String> command = new ArrayList<>(List.of(etcd, "--name", "n" + id,
            "--data-dir", setting.home(id).toString(),
            "--listen-client-urls", "http://" + client(id), "--advertise-client-urls", "http://" + client(id),
            "--listen-peer-urls", "http://" + peer(id), "--initial-advertise-peer-urls", "http://" + peer(id),
            "--initial-cluster", Ports.forAll(node -> "n" + node + "=http://" + peer(node), ","),
            "--initial-cluster-state", "new", "--logger", "zap", "--log-level", "panic",
            "--quota-backend-bytes", "8589934592"));
        if (setting.shortTimeouts()) {
            command.addAll(List.of("--heartbeat-interval", "30", "--election-timeout", "150"));
        }
        if (setting.trims()) {
            command.addAll(List.of("--snapshot-count", String.valueOf(TRIM_ENTRIES), "--max-wals", "1",
                "--auto-compaction-retention", TimeUnit.NANOSECONDS.toMillis(setting.trimNs()) + "ms"));
        }
        return command;
    }

    /** Where clients find node {@code id}. */
    static String client(int id) {
        return Ports.address(id, 0);
    }

    private static String peer(int id) {
        return Ports.address(id, 1);
    }
}
