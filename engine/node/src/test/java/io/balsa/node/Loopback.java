package io.balsa.node;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.testkit.FreePorts;

/** Gives members free UDP addresses on loopback. */
final class Loopback {
    private Loopback() {
    }

    /** Members 0, 1 and so on, each at two ports that were not given before. */
    static Map<Integer, String> members(int count) {
        final Map<Integer, String> members = new TreeMap<>();
        for (int id = 0; id < count; id++) {
            members.put(id, "127.0.0.1:" + FreePorts.neighbours(2));
        }
        return members;
    }
}
