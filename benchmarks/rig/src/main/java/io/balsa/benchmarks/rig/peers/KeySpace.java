package io.balsa.benchmarks.rig.peers;

import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.benchmarks.rig.load.Command;

/**
 * Describes the state that {@code --keys} gives the typed systems. System properties carry it to all their JVMs.
 *
 * @param keys how many keys exist from the start, and are updated at random; 0 without that option
 */
public record KeySpace(int keys, MapKind kind) {
    private static final String KEYS = "rig.keys";
    private static final String KIND = "rig.map";
    /** Gives all names the same length. */
    private static final int FIRST_NUMBER = 100_000_000;
    /** Lies beyond the JDK's cache of boxes, so that each sum of a persistent map is an object from the start. */
    private static final long FIRST_SUM = 1_000;

    static final KeySpace OF_THIS_JVM =
        new KeySpace(Integer.getInteger(KEYS, 0), MapKind.valueOf(System.getProperty(KIND, MapKind.PERSISTENT.name())));

    public KeySpace {
        keys = kind == MapKind.SMALL ? Math.min(keys, Command.KEYS) : keys;
    }

    public List<String> jvmOptions() {
        return List.of("-D" + KEYS + '=' + keys, "-D" + KIND + '=' + kind.name());
    }

    String anyName(RandomGenerator random) {
        return name(random.nextInt(keys));
    }

    Sums empty() {
        return switch (kind) {
            case PERSISTENT, SMALL -> new PersistentSums();
            case COPY_ON_WRITE -> new CopyOnWriteSums();
        };
    }

    Sums filled() {
        final Sums all = empty();
        for (int key = 0; key < keys; key++) {
            all.add(name(key), FIRST_SUM);
        }
        return all;
    }

    private static String name(int key) {
        return "key" + (FIRST_NUMBER + key);
    }
}
