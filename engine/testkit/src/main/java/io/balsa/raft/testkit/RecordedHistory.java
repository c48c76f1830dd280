package io.balsa.raft.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.JvmAccess;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records what one release of a state machine does, and checks that later releases still do the same. It finds a change
 * that lacks a new {@linkplain io.balsa.raft.spi.Versioned version}. Commit one file for each release:
 *
 * <pre>{@code
 * RecordedHistory history = RecordedHistory.of(() -> TypedNode.stateMachine(new Till()));
 * history.replay(Path.of("src/test/resources/till-1.history"));
 * history.recordIfAbsent(Path.of("src/test/resources/till-2.history"), random -> new Pay(random.nextLong(1000)));
 * }</pre>
 *
 * <p>A history has up to 1,000 commands under each version that the release knows, the raises between them, and times
 * if the machine is {@link io.balsa.raft.spi.Timed}. It holds the reply and the state after each. Later versions of
 * Balsa read the file too.
 *
 * <p>At most eight versions are recorded: the oldest and the seven newest. A version gets fewer commands, without a
 * warning, once the changes of its states reach 1 MiB, or its whole states add up to 32 MiB.
 *
 * <p>Each machine must be new and empty. Two run at a time, so give each one that is {@link io.balsa.raft.spi.OnDisk} a
 * directory of its own. It is closed afterwards if it is {@link AutoCloseable}.
 */
@NullMarked
public final class RecordedHistory {
    private final Supplier<HistoryMachine<?>> machines;

    private RecordedHistory(Supplier<HistoryMachine<?>> machines) {
        JvmAccess.require();
        this.machines = machines;
    }

    /**
     * Tests the typed machines that {@code TypedNode.stateMachine} returns. Their replies and states are compared as
     * values, so a release may reorder components, and rename or move the classes whose names are not stored.
     */
    public static RecordedHistory of(Supplier<? extends StateMachine<?>> machine) {
        return new RecordedHistory(() -> new HistoryMachine<>(machine.get(), Optional.empty()));
    }

    /** Tests machines of bytes. Replies are compared after decoding, and states by the bytes of their views. */
    public static <R extends @Nullable Object> RecordedHistory of(Supplier<? extends StateMachine<R>> machine,
                                                                  Codec<R> replies) {
        return new RecordedHistory(() -> new HistoryMachine<>(machine.get(), Optional.of(replies)));
    }

    /**
     * Records a history of a typed machine, unless the file exists, and replays the file. {@code commands} returns the
     * machine's records, and takes all randomness from its argument. The file's name is the seed.
     *
     * @throws Violation as {@link #replay} does, or if a command throws; a new file is then not written
     */
    public void recordIfAbsent(Path file, Function<RandomGenerator, ?> commands) {
        record(file, machine -> {
            final StoredValues values = machine.values.orElseThrow(() -> new IllegalArgumentException("commands: only"
                + " a result of TypedNode.stateMachine takes records; give this machine Commands, which are bytes"));
            return (random, number, maxLength) -> values.encodeCommand(commands.apply(random));
        });
    }

    /** Records a history with encoded commands, as {@link #recordIfAbsent(Path, Function)} does with records. */
    public void recordIfAbsent(Path file, Commands commands) {
        record(file, machine -> commands);
    }

    private void record(Path file, Function<HistoryMachine<?>, Commands> commands) {
        if (Files.exists(file)) {
            replay(file);
            return;
        }
        try {
            final HistoryFile history;
            try (HistoryMachine<?> machine = machines.get()) {
                final RandomGenerator random = new SplittableRandom(String.valueOf(file.getFileName()).hashCode());
                history = new HistoryRecorder(machine, commands.apply(machine), random).record();
            }
            new HistoryReplay(file + " is not recorded, since its replay differs",
                "make the machine deterministic, and let restore bring back all of its state", history, machines).run();
            history.writeTo(file);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be recorded: " + e, e);
        }
    }

    /**
     * Replays a history, each command under its recorded version: from the start, and from recorded states along the
     * way. It skips the versions that this release has dropped, and ends with a raise to its newest.
     *
     * @throws Violation            that names the first command whose reply, state, next timer or state hash differs,
     *     or a stored name that is gone, has another scalar type, or is new and lacks {@code @Since}
     * @throws UncheckedIOException if the file is missing or damaged
     */
    public void replay(Path file) {
        try {
            new HistoryReplay(file.toString(), "keep the old behaviour under the recorded version, and put the change"
                + " behind a new one: see docs/new-versions.md", HistoryFile.read(file), machines).run();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
