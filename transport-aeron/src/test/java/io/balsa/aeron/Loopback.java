package io.balsa.aeron;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.testkit.FreePorts;

/** Nodes on free ports of 127.0.0.1, with a directory for everything they write. */
public final class Loopback {
    static final long CLUSTER = 0xBA15A;

    private Loopback() {
    }

    /** Node ids from 0, each at a port that was free a moment ago, as was the next. */
    public static Map<Integer, Endpoint> members(int count) {
        final int first = FreePorts.neighbours(2 * count);
        final Map<Integer, Endpoint> members = new TreeMap<>();
        for (int id = 0; id < count; id++) {
            members.put(id, new Endpoint("127.0.0.1", first + 2 * id));
        }
        return members;
    }

    public static AeronConfig config(int id, Map<Integer, Endpoint> members, Path directory) {
        return AeronConfig.of(CLUSTER, id, members, directory.resolve("data" + id));
    }
}
