package io.balsa.benchmarks.rig.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * How the nodes of one group are set up; goes to node processes as their arguments.
 *
 * @param dir           on the disk to be measured
 * @param memory        on a file system in memory
 * @param forced        every commit forced to disk on a majority before its answer
 * @param kills         whether leaders are killed, and with which timeouts
 * @param snapshots     whether a member can take snapshots, and keeps no log behind them; chosen at each of its starts
 * @param trimNs        the time between the snapshots of a node in a run that trims the logs; else 0
 * @param batchNs       the least time between the batches of Balsa's leader; 0 for none
 */
public record Setting(Path dir, Path memory, boolean forced, Kills kills, boolean snapshots, long trimNs,
                      long batchNs) {
    /** How many arguments it is. */
    static final int ARGUMENTS = 6;

    /** Tells whether a run measures failover, since some tuning for speed would delay or prevent one. */
    public enum Kills {
        NONE,
        DEFAULT_TIMEOUTS,
        /** Elections begin after 150 to 300 ms, or as near to that as the system allows. */
        SHORT_TIMEOUTS
    }

    public static Setting parse(List<String> arguments) {
        return new Setting(Path.of(arguments.get(0)), Path.of(arguments.get(1)),
            Boolean.parseBoolean(arguments.get(2)), Kills.valueOf(arguments.get(3)), false,
            Long.parseLong(arguments.get(4)), Long.parseLong(arguments.get(5)));
    }

    public List<String> arguments() {
        return List.of(dir.toString(), memory.toString(), String.valueOf(forced), kills.name(),
            String.valueOf(trimNs), String.valueOf(batchNs));
    }

    Setting withSnapshots() {
        return new Setting(dir, memory, forced, kills, true, trimNs, batchNs);
    }

    boolean shortTimeouts() {
        return kills == Kills.SHORT_TIMEOUTS;
    }

    public boolean trims() {
        return trimNs > 0;
    }

    /** Returns where a member of the only group reports how many commands it has applied. */
    LongConsumer counter(int id) {
        return new Board(this).counter(0, id);
    }

    public Path home(int id) {
        return home(dir, id);
    }

    public static Path home(Path dir, int id) {
        return dir.resolve("node" + id);
    }

    /** Where the media driver of node {@code id} has its buffers. */
    Path memory(int id) {
        return memory.resolve("node" + id);
    }
}
