package io.balsa.raft.testkit;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.HistoryFile.Call;
import io.balsa.raft.testkit.HistoryFile.Kind;
import io.balsa.raft.testkit.HistoryFile.Step;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.StateBytes;

/**
 * Replays a {@link HistoryFile} with one release. One machine makes all the calls. A second one runs beside it, and is
 * replaced at intervals by a new one that restores the recorded state.
 */
final class HistoryReplay {
    private static final int STEPS_PER_RESTORE = 100;

    private final String name;
    private final String advice;
    private final String adviceForHash;
    private final HistoryFile history;
    private final Supplier<HistoryMachine<?>> machines;
    /** The version and the state that the history has reached. */
    private int version;
    private byte[] state = {};
    private Optional<HistoryMachine<?>> restored = Optional.empty();
    /** Says where {@code restored} began. */
    private String restoredAfter = "";

    /** Runs a check that may throw whatever a machine throws. */
    private interface Check {
        Optional<String> findDifference() throws IOException;
    }

    /** A message begins with {@code name}. If it reports a difference, it ends with {@code advice}. */
    HistoryReplay(String name, String advice, HistoryFile history, Supplier<HistoryMachine<?>> machines) {
        this.name = name;
        this.advice = advice;
        adviceForHash = "if stateHash uses hashCode(), which can differ between processes, use StateHash.of instead;"
            + " raise stateHashVersion with each change of stateHash; otherwise " + advice;
        this.history = history;
        this.machines = machines;
    }

    void run() throws IOException {
        try (HistoryMachine<?> machine = machines.get()) {
            requireVersions(machine.versions);
            requireRecordedNames(machine.names(), machine.versions.oldest());
            requireNames(machine.names(), machine.versions.oldest());
            machine.start(history.level());
            replay(machine);
            require(() -> "the raise from version " + version + " to " + machine.versions.newest(),
                "mend onVersion, or every member stops at the raise", () -> {
                    machine.raiseTo(machine.versions.newest());
                    machine.state();
                    return Optional.empty();
                });
        } finally {
            closeRestored();
        }
    }

    private void requireVersions(KnownVersions known) {
        if (!known.contains(history.newestVersion())) {
            throw new Violation(name + " ends under version " + history.newestVersion() + ", and this release knows "
                + known + (known.newest() < history.newestVersion() ? ": a newestVersion must never fall"
                    : ": delete the file if that version is dropped on purpose"));
        }
    }

    /** A release that has dropped the file's first version may also have dropped names that only it used. */
    private void requireRecordedNames(Map<String, Integer> names, int oldest) {
        if (names.isEmpty() || oldest > history.firstVersion()) {
            return;
        }
        for (final String stored : history.names().keySet()) {
            if (!names.containsKey(stored)) {
                throw new Violation(name + ": the stored name " + stored + " is gone, and the release that recorded"
                    + " this file may write it; put it back with its type, or keep it across a rename with"
                    + " @JsonProperty or @JsonTypeName");
            }
        }
    }

    /** A mark at or below the oldest version has no effect, so it may be removed. */
    private void requireNames(Map<String, Integer> names, int oldest) {
        final int next = history.newestVersion() + 1;
        new TreeMap<>(history.names().isEmpty() ? Map.of() : names).forEach((stored, since) -> {
            final Integer recorded = history.names().get(stored);
            if (recorded == null && since < next) {
                throw new Violation(name + ": the stored name " + stored + " is new, and the release that recorded this"
                    + " file cannot read it; mark it with @Since(" + next + ") or above, or keep its former type, and"
                    + " its former name with @JsonProperty or @JsonTypeName");
            }
            if (recorded != null && Math.max(recorded, oldest) != Math.max(since, oldest)) {
                throw new Violation(name + ": the stored name " + stored + " came with version " + recorded + ", and is"
                    + " now marked for version " + since + "; put its former @Since back");
            }
        });
    }

    /** A release that has dropped the first versions begins at the state after the raise to one that it knows. */
    private void replay(HistoryMachine<?> machine) throws IOException {
        final List<Step> steps = history.steps();
        boolean hasBegun = machine.versions.contains(history.firstVersion());
        for (int place = 0; place < steps.size(); place++) {
            final Step step = steps.get(place);
            version = step.call().setsVersion() ? (int) step.call().value() : version;
            state = step.state().map(delta -> ByteDelta.apply(state, delta)).orElse(state);
            if (hasBegun) {
                replay(machine, step, place + 1L, "");
                if (restored.isPresent()) {
                    replay(restored.get(), step, place + 1L, restoredAfter);
                }
            } else if (machine.versions.contains(version)) {
                restore(machine, step);
                hasBegun = true;
            }
            if (hasBegun && step.state().isPresent() && (step.call().setsVersion() || place % STEPS_PER_RESTORE == 0)) {
                closeRestored();
                restored = Optional.of(machines.get());
                restored.get().start(history.level());
                restore(restored.get(), step);
                restoredAfter = ", in a machine that has restored the state after " + nameOf(step.call()) + ",";
            }
        }
    }

    private void replay(HistoryMachine<?> machine, Step step, long index, String where) {
        final Call call = step.call();
        final Supplier<String> what = () -> describe(call, machine) + where;
        require(what, advice, () -> {
            if (call.kind() == Kind.COMMAND && !machine.versions.allows(version, call.command().orElseThrow())) {
                return Optional.of("is now taken for a command of a later version");
            }
            final Optional<String> difference = machine.compareReplies(step.reply(), machine.make(call, index));
            return difference.isPresent() ? Optional.of("has another reply: " + difference.get())
                : compareState(machine, step);
        });
        require(what, adviceForHash, () -> compareHash(machine, step));
    }

    private void restore(HistoryMachine<?> machine, Step step) {
        final Supplier<String> what = () -> "the restore of the state after " + nameOf(step.call());
        require(what, advice, () -> {
            if (step.state().isEmpty()) {
                return Optional.of("is impossible, since the recorded machine had no snapshots");
            }
            machine.restore(version, state);
            return compareState(machine, step);
        });
        require(what, adviceForHash, () -> compareHash(machine, step));
    }

    private Optional<String> compareState(HistoryMachine<?> machine, Step step) throws IOException {
        final Optional<String> difference = step.state().isEmpty() ? Optional.empty()
            : machine.state().map(actual -> StateBytes.compare(machine.values, state, actual))
                .orElse(Optional.of("it offers no view any more"));
        if (difference.isPresent()) {
            return Optional.of("leaves another state: " + difference.get());
        }
        if (machine.wakeAt() != step.wakeAt()) {
            return Optional.of("leaves its next timer at " + machine.wakeAt() + " in place of " + step.wakeAt());
        }
        return Optional.empty();
    }

    private Optional<String> compareHash(HistoryMachine<?> machine, Step step) {
        final long hash = machine.machine.stateHash();
        final boolean isComparable = hash != StateMachine.NO_HASH && step.stateHash() != StateMachine.NO_HASH
            && machine.machine.stateHashVersion() == history.hashVersion();
        return isComparable && hash != step.stateHash()
            ? Optional.of("leaves another stateHash under the same stateHashVersion") : Optional.empty();
    }

    private void require(Supplier<String> what, String cure, Check check) {
        final Optional<String> difference;
        try {
            difference = check.findDifference();
        } catch (IOException | RuntimeException e) {
            throw new Violation(name + ": " + what.get() + " throws " + e + "; " + cure, e);
        }
        if (difference.isPresent()) {
            throw new Violation(name + ": " + what.get() + " " + difference.get() + "; " + cure);
        }
    }

    private void closeRestored() throws IOException {
        final Optional<HistoryMachine<?>> closing = restored;
        restored = Optional.empty();
        if (closing.isPresent()) {
            closing.get().close();
        }
    }

    /** Names a call with its command, as the subject of a sentence. */
    static String describe(Call call, HistoryMachine<?> machine) {
        return nameOf(call)
            + call.command().map(bytes -> " (" + ThrowingCommands.describe(machine.machine, bytes) + ")").orElse("")
            + (call.setsVersion() ? "" : " under version " + machine.version());
    }

    private static String nameOf(Call call) {
        return switch (call.kind()) {
            case FOUNDING -> "the founding at version ";
            case RAISE -> "the raise to version ";
            case TIME, DATE_AND_TIME -> "the time ";
            case COMMAND -> "command ";
        } + call.value();
    }
}
