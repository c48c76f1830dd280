package io.balsa.benchmarks.rig.peers;

import java.util.Locale;

/** Where the nodes run. */
public enum Layout {
    /** Three nodes and the caller in one JVM. */
    JVM("three nodes and the caller in one JVM"),
    /** Each node a process of its own, and the caller another. */
    PROCESSES("three node processes and a caller process"),
    /** As users see them: servers started by their own programs, and each operation under way on its own connection. */
    SOCKETS("servers and a caller process, one operation a connection"),
    /** Each node in a network namespace of its own, with an emulated link between them. */
    HOSTS("three hosts and a caller process");

    private final String words;

    Layout(String words) {
        this.words = words;
    }

    public String words() {
        return words;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
