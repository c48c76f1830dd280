package io.balsa.kv.command;

import java.util.List;

import io.balsa.kv.data.Scores;

/** Tells the node how long a pop with {@link CommandSpec.Trait#BLOCKS} waits, and for which keys. */
public final class Blocking {
    private Blocking() {
    }

    /**
     * Returns the timeout; 0 means without end.
     *
     * @throws CommandException for arguments that the command itself refuses
     */
    public static long timeoutMillis(CommandSpec spec, List<byte[]> arguments) {
        return millis(countsItsKeys(spec) ? arguments.getFirst() : arguments.getLast());
    }

    /**
     * Returns the keys from which the command takes.
     *
     * @throws CommandException for arguments that the command itself refuses
     */
    public static List<byte[]> awaitedKeys(CommandSpec spec, List<byte[]> arguments) {
        if (countsItsKeys(spec)) {
            return new Words(arguments, 1).countedKeys();
        }
        final boolean moves = spec.lastKey() > 0;
        return moves ? arguments.subList(0, 1) : spec.keys(arguments);
    }

    private static boolean countsItsKeys(CommandSpec spec) {
        return spec.firstKey() == 0;
    }

    /** Reads seconds. It rounds up, so that a tiny timeout stays a timeout. */
    static long millis(byte[] seconds) {
        final LongDouble timeout = LongDouble.parse(seconds, "timeout is not a float or out of range");
        final double millis = Math.ceil(1000 * Scores.nearest(seconds));
        if (millis < 0) {
            throw new CommandException("timeout is negative");
        }
        if (millis >= 0x1p63) {
            throw new CommandException("timeout is out of range");
        }
        return Math.max((long) millis, timeout.exact().signum());
    }
}
