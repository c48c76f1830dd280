package io.balsa.node;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** UDP addresses that no other process of this machine uses: each has a loopback address of its own. */
final class Loopback {
    private static final String HOST = hostOf(ProcessHandle.current().pid());
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(9_000);

    private Loopback() {
    }

    /** Linux takes all of 127.0.0.0/8 for this host, and a process id has 22 bits. The JDK refuses *.255. */
    private static String hostOf(long pid) {
        return "127." + (1 + (pid >> 15)) + "." + (pid >> 7 & 0xFF) + "." + (1 + (pid & 0x7F));
    }

    /** Members 0, 1 and so on, each at two ports that were not given before. */
    static Map<Integer, String> members(int count) {
        final Map<Integer, String> members = new TreeMap<>();
        for (int id = 0; id < count; id++) {
            members.put(id, HOST + ":" + NEXT_PORT.getAndAdd(2));
        }
        return members;
    }
}
