package io.balsa.raft.testkit;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.JvmAccess;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Searches for commands that make a state machine throw, which would stop every member of a group. It runs no nodes,
 * so it tries far more commands in a second than a {@link Simulation}, and it tells a {@code Timed} machine no time.
 */
@NullMarked
public final class ThrowingCommands {
    private static final int RUNS = 200;
    private static final int COMMANDS = 100;
    private static final int MAX_LENGTH = 64 << 10;

    /** Stands among the commands for the raise to the newest version. It is told apart by identity. */
    private static final byte[] RAISE = {};

    private final Supplier<? extends StateMachine<?>> machines;
    /** The version at which the machines begin. */
    private final int first;

    /** The commands up to the one that threw. */
    private record Finding(List<byte[]> commands, Throwable thrown) {
    }

    private ThrowingCommands(Supplier<? extends StateMachine<?>> machines, int first) {
        this.machines = machines;
        this.first = first;
    }

    /**
     * Applies 100 commands to each of 200 new machines, and asks for the state hash after each. The same seed gives the
     * same search. A {@link io.balsa.raft.spi.Versioned} machine begins at each of its versions in turn, and is raised
     * to the newest halfway.
     *
     * @throws Violation with the exception as its cause, and a list of commands that lead to it, cut to those needed
     */
    public static void search(Supplier<? extends StateMachine<?>> machines, Commands commands, long seed) {
        JvmAccess.require();
        final KnownVersions versions = new KnownVersions(machines.get());
        final RandomGenerator random = new SplittableRandom(seed);
        for (int run = 0; run < RUNS; run++) {
            final List<byte[]> drawn = new ArrayList<>();
            for (int number = 1; number <= COMMANDS; number++) {
                drawn.add(commands.next(random, number, MAX_LENGTH));
            }
            final int first = versions.newest() - run % (versions.newest() - versions.oldest() + 1);
            if (first < versions.newest()) {
                drawn.add(COMMANDS / 2, RAISE);
            }
            final ThrowingCommands search = new ThrowingCommands(machines, first);
            final Optional<Finding> found = search.apply(drawn);
            if (found.isPresent()) {
                throw search.report(search.shorten(found.get()), seed);
            }
        }
    }

    private Optional<Finding> apply(List<byte[]> commands) {
        final StateMachine<?> machine = machines.get();
        final KnownVersions versions = new KnownVersions(machine);
        versions.found(first);
        int version = first;
        for (int i = 0; i < commands.size(); i++) {
            final byte[] command = commands.get(i);
            try {
                if (command == RAISE) {
                    version = versions.newest();
                    versions.raise(first, version);
                } else if (versions.allows(version, command)) {
                    machine.apply(i + 1L, 1, new UnsafeBuffer(command), 0, command.length);
                }
                machine.stateHash();
            } catch (RuntimeException | AssertionError | StackOverflowError e) {
                return Optional.of(new Finding(commands.subList(0, i + 1), e));
            }
        }
        return Optional.empty();
    }

    /** Drops one command after another while the same kind of exception remains. */
    private Finding shorten(Finding whole) {
        Finding shortest = whole;
        int drop = whole.commands().size() - 2;
        while (drop >= 0) {
            final List<byte[]> fewer = new ArrayList<>(shortest.commands());
            fewer.remove(drop);
            final Optional<Finding> still =
                apply(fewer).filter(found -> found.thrown().getClass() == whole.thrown().getClass());
            shortest = still.orElse(shortest);
            drop = still.isPresent() ? shortest.commands().size() - 2 : drop - 1;
        }
        return shortest;
    }

    private Violation report(Finding finding, long seed) {
        final StateMachine<?> machine = machines.get();
        final StringBuilder text = new StringBuilder("seed " + seed + ": the last of these commands throws "
            + finding.thrown() + ", which would stop every member; refuse it by a reply");
        final int newest = new KnownVersions(machine).newest();
        if (newest > 0) {
            text.append("\n  (the group begins at version ").append(first).append(')');
        }
        for (final byte[] command : finding.commands()) {
            text.append("\n  ").append(command == RAISE ? "(the raise to version " + newest + ")"
                : describe(machine, command));
        }
        return new Violation(text.toString(), finding.thrown());
    }

    /** Returns the words of the machine for a command, or else its bytes. */
    static String describe(StateMachine<?> machine, byte[] command) {
        final String bytes = HexFormat.of().formatHex(command);
        try {
            final String words = machine.describe(new UnsafeBuffer(command), 0, command.length);
            return words.equals(command.length + " bytes") ? bytes : words;
        } catch (RuntimeException unreadable) {
            return bytes;
        }
    }
}
