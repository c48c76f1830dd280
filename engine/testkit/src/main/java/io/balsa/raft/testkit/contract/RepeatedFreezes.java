package io.balsa.raft.testkit.contract;

import static io.balsa.raft.testkit.contract.StateMachineContract.viewOf;
import static io.balsa.raft.testkit.contract.StateMachineContract.written;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.Steps.Command;
import io.balsa.raft.testkit.contract.Steps.Step;
import io.balsa.raft.testkit.contract.Steps.Time;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds a change that forgets to copy what a view shares. It holds one view after the other over a few {@link Steps}.
 * Most holds are short, since a common command copies the part and so hides a rare one that forgets to. Some are
 * longer, since a mistake may need two changes.
 */
final class RepeatedFreezes {
    /** The longest hold has 2 to this power steps. */
    private static final int MAX_HOLD_BITS = 4;
    /** Bounds the bytes of all views. A large state gets fewer holds, which are spread over all commands. */
    private static final long BUDGET_BYTES = 64 << 20;
    /** A state of any size gets about so many holds. */
    private static final int MIN_HOLDS = 8;
    /** A freeze of a database may be costly however small its state is. */
    private static final int MAX_HOLDS_ON_DISK = 64;
    private static final int SHOWN_BYTES = 32;

    private final Supplier<StateMachine<?>> machines;
    private final List<byte[]> commands;
    /** The holds that have left their view unchanged. */
    private final List<Hold> passed = new ArrayList<>();

    /** A view is frozen after {@code after} steps, and written {@code steps} later. */
    private record Hold(int after, int steps) {
    }

    RepeatedFreezes(Supplier<StateMachine<?>> machines, List<byte[]> commands) {
        this.machines = machines;
        this.commands = commands;
    }

    /** Takes all steps, and throws an {@code AssertionError} that names the steps which have changed a view. */
    void check() throws IOException {
        final RandomGenerator lengths = new SplittableRandom(2);
        final Run run = new Run();
        final long minHoldBytes = run.machine.onDisk().isPresent() ? BUDGET_BYTES / MAX_HOLDS_ON_DISK : 0;
        long spentBytes = 0;
        while (run.steps.hasNext()) {
            if (spentBytes > BUDGET_BYTES * run.steps.count() / commands.size()) {
                run.steps.next();
                continue;
            }
            final Hold hold = new Hold(run.steps.count(), 1 + lengths.nextInt(1 << lengths.nextInt(MAX_HOLD_BITS + 1)));
            final Optional<AssertionError> change = run.findChange(hold.steps);
            if (change.isPresent()) {
                throw shortest(hold).orElse(change.get());
            }
            passed.add(hold);
            spentBytes += Math.clamp(2L * run.viewBytes, minHoldBytes, BUDGET_BYTES / MIN_HOLDS);
        }
    }

    /** Looks for a shorter hold that fails too. A view is written only once, so each length needs a new machine. */
    private Optional<AssertionError> shortest(Hold failed) throws IOException {
        Optional<AssertionError> change = Optional.empty();
        for (int steps = 1; steps < failed.steps && change.isEmpty(); steps++) {
            final Run run = new Run();
            for (final Hold hold : passed) {
                run.stepTo(hold.after);
                run.findChange(hold.steps);
            }
            run.stepTo(failed.after);
            change = run.findChange(steps);
        }
        return change;
    }

    /** Takes a new machine through the steps, which are the same in each run. */
    private final class Run {
        private final Steps steps = new Steps(machines.get(), commands);
        private final StateMachine<?> machine = steps.machine;
        private int viewBytes;

        void stepTo(int count) {
            while (steps.count() < count) {
                steps.next();
            }
        }

        /** Compares a view that is written at once with one that is written {@code length} steps later. */
        Optional<AssertionError> findChange(int length) throws IOException {
            final StateMachine.View atOnce = viewOf(machine);
            final byte[] expected = written(atOnce);
            atOnce.release();
            viewBytes = expected.length;
            final StateMachine.View held = viewOf(machine);
            final List<Step> taken = new ArrayList<>();
            while (taken.size() < length && steps.hasNext()) {
                taken.add(steps.next());
            }
            try {
                return Arrays.equals(expected, written(held)) ? Optional.empty()
                    : Optional.of(new AssertionError(describeChange(taken)));
            } catch (IOException | RuntimeException e) { // as from an iterator over a changed collection
                return Optional.of(new AssertionError(describeChange(taken), e));
            } finally {
                held.release();
            }
        }

        private String describeChange(List<Step> taken) {
            final List<String> before = taken.subList(0, taken.size() - 1).stream().map(this::describe).toList();
            return "a view was changed by " + describe(taken.getLast()) + ", which followed the freeze"
                + (before.isEmpty() ? "" : " and " + String.join(", ", before))
                + "; copy all that a view shares before each change, also in onTime";
        }

        private String describe(Step step) {
            return switch (step) {
                case Time time -> "onTime(" + time.millis() + ")";
                case Command command -> "command " + command.number() + " ("
                    + describe(commands.get(command.number() - 1)) + ")";
            };
        }

        /** Adds the first bytes where the machine tells only the length, as it does by default. */
        private String describe(byte[] command) {
            final String words = machine.describe(new UnsafeBuffer(command), 0, command.length);
            return words.equals(command.length + " bytes")
                ? words + ": " + HexFormat.of().formatHex(command, 0, Math.min(command.length, SHOWN_BYTES)) : words;
        }
    }
}
