package io.balsa.raft.testkit;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.JvmAccess;
import io.balsa.raft.testkit.checks.Violation;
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

    private final Supplier<? extends StateMachine<?>> machines;

    /** The commands up to the one that threw. */
    private record Finding(List<byte[]> commands, Throwable thrown) {
    }

    private ThrowingCommands(Supplier<? extends StateMachine<?>> machines) {
        this.machines = machines;
    }

    /**
     * Applies 100 commands to each of 200 new machines, and asks for the state hash after each. The same seed gives the
     * same search.
     *
     * @throws Violation with the exception as its cause, and a list of commands that lead to it, cut to those needed
     */
    public static void search(Supplier<? extends StateMachine<?>> machines, Commands commands, long seed) {
        JvmAccess.require();
        final ThrowingCommands search = new ThrowingCommands(machines);
        final RandomGenerator random = new SplittableRandom(seed);
        for (int run = 0; run < RUNS; run++) {
            final List<byte[]> drawn = new ArrayList<>();
            for (int number = 1; number <= COMMANDS; number++) {
                drawn.add(commands.next(random, number, MAX_LENGTH));
            }
            final Optional<Finding> found = search.apply(drawn);
            if (found.isPresent()) {
                throw search.report(search.shorten(found.get()), seed);
            }
        }
    }

    private Optional<Finding> apply(List<byte[]> commands) {
        final StateMachine<?> machine = machines.get();
        for (int i = 0; i < commands.size(); i++) {
            try {
                machine.apply(i + 1L, 1, new UnsafeBuffer(commands.get(i)), 0, commands.get(i).length);
                machine.stateHash();
            } catch (RuntimeException | AssertionError | StackOverflowError e) {
                return Optional.of(new Finding(commands.subList(0, i + 1), e));
            }
        }
        return Optional.empty();
    }

    /** Drops one command after another while the same kind of exception remains. */
    private Finding shorten(Finding first) {
        Finding shortest = first;
        int drop = first.commands().size() - 2;
        while (drop >= 0) {
            final List<byte[]> fewer = new ArrayList<>(shortest.commands());
            fewer.remove(drop);
            final Optional<Finding> still =
                apply(fewer).filter(found -> found.thrown().getClass() == first.thrown().getClass());
            shortest = still.orElse(shortest);
            drop = still.isPresent() ? shortest.commands().size() - 2 : drop - 1;
        }
        return shortest;
    }

    private Violation report(Finding finding, long seed) {
        final StateMachine<?> machine = machines.get();
        final StringBuilder text = new StringBuilder("seed " + seed + ": the last of these commands throws "
            + finding.thrown() + ", which would stop every member; refuse it by a reply");
        for (final byte[] command : finding.commands()) {
            text.append("\n  ").append(describe(machine, command));
        }
        return new Violation(text.toString(), finding.thrown());
    }

    private static String describe(StateMachine<?> machine, byte[] command) {
        final String bytes = HexFormat.of().formatHex(command);
        try {
            final String words = machine.describe(new UnsafeBuffer(command), 0, command.length);
            return words.equals(command.length + " bytes") ? bytes : words;
        } catch (RuntimeException unreadable) {
            return bytes;
        }
    }
}
