package io.balsa.benchmarks.rig.peers;

import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.benchmarks.rig.load.Command;
import org.pcollections.TreePMap;

/**
 * Describes the state that {@code --keys} gives the typed systems. System properties carry it to all their JVMs.
 *
 * @param keys         how many keys exist from the start, and are updated at random; 0 without that option
 * @param commandBytes the length of a command, which sets that of the first values
 */
public record KeySpace(int keys, int commandBytes) {
    private static final String KEYS = "rig.keys";
    private static final String COMMAND_BYTES = "rig.commandBytes";

    static final KeySpace OF_THIS_JVM = new KeySpace(Integer.getInteger(KEYS, 0), Integer.getInteger(COMMAND_BYTES, 0));

    public List<String> jvmOptions() {
        return List.of("-D" + KEYS + '=' + keys, "-D" + COMMAND_BYTES + '=' + commandBytes);
    }

    long keyFor(Command command, RandomGenerator random) {
        return keys == 0 ? command.key() : random.nextInt(keys);
    }

    /** Returns the first state. Each key has a string of its own, as it has after an update. */
    TreePMap<Long, String> filled() {
        final char[] value = new char[commandBytes - Long.BYTES];
        TreePMap<Long, String> all = TreePMap.empty();
        for (long key = 0; key < keys; key++) {
            all = all.plus(key, new String(value));
        }
        return all;
    }
}
