package io.balsa.raft.testkit.contract;

import static io.balsa.raft.testkit.contract.StateMachineContract.viewOf;
import static io.balsa.raft.testkit.contract.StateMachineContract.written;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.MapFields.Twins;

/**
 * Finds a map, index or queue that a restore does not reproduce, although snapshots and hashes agree. It restores a new
 * and a used machine again and again, and compares their {@link MapFields} with those of one that has only run.
 *
 * <p>A map that differs may be scratch space, which a command clears before it fills it. So the restored machine takes
 * the next {@link Steps} too, and the map must be equal after the first step that changes it.
 */
final class RepeatedRestores {
    /** The steps between two restores. The first restores are closer, since some maps are filled early and once. */
    private static final int MAX_INTERVAL = 128;
    private static final int SHOWN_CHARS = 200;

    private final Supplier<StateMachine<?>> machines;
    private final Steps steps;

    RepeatedRestores(Supplier<StateMachine<?>> machines, List<byte[]> commands) {
        this.machines = machines;
        steps = new Steps(machines.get(), commands);
    }

    /** Takes all steps, and throws an {@code AssertionError} that names a map which differs. */
    void check() throws IOException {
        StateMachine<?> used = machines.get();
        steps.next();
        while (steps.hasNext()) {
            final StateMachine.View view = viewOf(steps.machine);
            final byte[] state = written(view);
            view.release();
            final Restored fresh = new Restored(machines.get(), "new", state);
            fresh.requireBuiltIndexesEqual();
            final Restored again = new Restored(used, "used", state);
            for (int left = Math.min(steps.count(), MAX_INTERVAL); left > 0 && steps.hasNext(); left--) {
                final Steps.Step step = steps.next();
                fresh.follow(step);
                again.follow(step);
            }
            used = fresh.machine;
        }
    }

    private final class Restored {
        private final StateMachine<?> machine;
        private final String kind;
        private final int restoredAfter = steps.count();
        /** The maps that have differed since the restore, and that no step has changed yet. */
        private final Map<String, Twins> suspects = new TreeMap<>();

        Restored(StateMachine<?> machine, String kind, byte[] state) throws IOException {
            this.machine = machine;
            this.kind = kind;
            final KnownVersions versions = new KnownVersions(machine);
            versions.tell(versions.newest());
            machine.restore(new ByteArrayInputStream(state));
            suspects.putAll(MapFields.of(steps.machine, machine));
            suspects.values().removeIf(twins -> !twins.differ());
        }

        /** What a restore has put into the index of a new machine is no scratch, even if no step changes it. */
        void requireBuiltIndexesEqual() {
            suspects.forEach((place, twins) -> {
                if (twins.isIndex() && !elementsOf(twins.otherHolder()).isEmpty()) {
                    throw new AssertionError(describe(place, twins));
                }
            });
        }

        void follow(Steps.Step step) {
            if (suspects.isEmpty()) {
                return;
            }
            steps.take(step, machine);
            final Map<String, Twins> all = MapFields.of(steps.machine, machine);
            suspects.keySet().removeIf(place -> !all.containsKey(place) || !all.get(place).differ());
            all.forEach((place, now) -> {
                final Twins then = suspects.get(place);
                if (then != null && (now.digest() != then.digest() || now.otherDigest() != then.otherDigest())) {
                    throw new AssertionError(describe(place, now));
                }
            });
        }

        private String describe(String place, Twins twins) {
            return place + " differs between a machine that has run to entry " + steps.count() + " and a " + kind
                + " one that was restored at entry " + restoredAfter + firstDifference(twins) + "; "
                + (twins.isIndex()
                    ? "let the index's function depend on its key and value alone, and restore its map"
                    : "restore it from the snapshot; if it is an index, let StateMap.index keep it, or update it with"
                        + " each change and clear and rebuild it in restore; declare a cache, or an index that is"
                        + " built at its first use, transient");
        }
    }

    private static String firstDifference(Twins twins) {
        final Iterator<?> run = elementsOf(twins.holder()).iterator();
        final Iterator<?> restored = elementsOf(twins.otherHolder()).iterator();
        while (run.hasNext() || restored.hasNext()) {
            final String one = run.hasNext() ? String.valueOf(run.next()) : "nothing";
            final String other = restored.hasNext() ? String.valueOf(restored.next()) : "nothing";
            if (!one.equals(other)) {
                return ": the first has " + cut(one) + " where the second has " + cut(other);
            }
        }
        return "";
    }

    private static Collection<?> elementsOf(Object holder) {
        return holder instanceof Map<?, ?> map ? map.entrySet()
            : holder instanceof Collection<?> elements ? elements : List.of();
    }

    private static String cut(String text) {
        return text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text;
    }
}
