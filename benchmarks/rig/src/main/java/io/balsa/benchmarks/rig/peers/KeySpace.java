package io.balsa.benchmarks.rig.peers;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

import io.balsa.benchmarks.rig.load.Command;
import io.balsa.typed.TypedMachine;

/**
 * Describes the state that {@code --keys} gives the typed systems. System properties carry it to all their JVMs.
 *
 * @param keys how many keys exist from the start, and are updated at random; 0 without that option
 * @param records whether each sum lies in a record of four components
 */
public record KeySpace(int keys, MapKind kind, boolean records) {
    private static final String KEYS = "rig.keys";
    private static final String KIND = "rig.map";
    private static final String RECORDS = "rig.records";

    static final KeySpace OF_THIS_JVM = new KeySpace(Integer.getInteger(KEYS, 0),
        MapKind.valueOf(System.getProperty(KIND, MapKind.PERSISTENT.name())), Boolean.getBoolean(RECORDS));

    public KeySpace {
        keys = kind == MapKind.SMALL ? Math.min(keys, Command.KEYS) : keys;
    }

    public List<String> jvmOptions() {
        return List.of("-D" + KEYS + '=' + keys, "-D" + KIND + '=' + kind.name(), "-D" + RECORDS + '=' + records);
    }

    /** Tells whether the run has {@code --keys}. */
    boolean isGiven() {
        return keys > 0;
    }

    long keyFor(Command command, RandomGenerator random) {
        return isGiven() ? random.nextInt(keys) : command.key();
    }

    /** Returns a typed member's state machine, which reports each new count of commands to {@code applied}. */
    TypedMachine<TypedMap.Change, Long, ?> machine(LongConsumer applied) {
        return isGiven() ? TypedSums.filled(applied, this) : new TypedMap(applied);
    }
}
