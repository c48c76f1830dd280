package io.balsa.raft.internal.compare;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.raft.internal.apply.StateDigests;
import io.balsa.raft.internal.compare.Fingerprint.Part;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.shared.StateContents.Component;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link Fingerprint} of a state without a hash. It knows what each component held in this process before any
 * command or restore, which tells a member's id or a timestamp from the results of commands.
 */
final class Origins {
    /** Stands for a state machine that gave no state at its start, so that only its collections can bind. */
    static final Origins UNKNOWN = new Origins(null);

    /** The origin of a scalar that was null or 0. */
    private static final long ABSENT = 1;

    private final @Nullable Map<String, Component> atStart;

    private Origins(@Nullable Map<String, Component> atStart) {
        this.atStart = atStart;
    }

    /** Digests the state of a machine that has {@link StateContents}, on the thread that starts its member. */
    static Origins of(StateMachine<?> machine, StateContents contents) {
        try {
            return StateDigests.hasHash(machine) ? UNKNOWN
                : new Origins(contents.freeze().digest(() -> {}).orderless());
        } catch (Throwable needsVersionOrRestore) { // a lasting fault shows in the first round
            return UNKNOWN;
        }
    }

    Fingerprint fingerprintOf(StateContents.Digest digest, int hashVersion) {
        final SortedMap<Integer, Part> parts = new TreeMap<>();
        digest.orderless().forEach((name, component) -> {
            if (parts.size() < Fingerprint.MAX_PARTS && (atStart != null || component.isCollection())) {
                parts.putIfAbsent(keyOf(name, component), new Part(component.digest(), originOf(name, component)));
            }
        });
        return new Fingerprint(false, Answer.rulesOf(digest, hashVersion), parts);
    }

    /** Lists count with their order within a frozen map, so a release that changes to one must get another key. */
    static int keyOf(String name, Component component) {
        return component.holdsFrozenMap() ? ~name.hashCode() : name.hashCode();
    }

    /** Only a founder holds the data that were loaded before the start, so an empty collection fits any origin. */
    private long originOf(String name, Component component) {
        final Component first = atStart == null ? null : atStart.get(name);
        if (first != null) {
            return first.digest();
        }
        return component.isCollection() ? Part.ANY_ORIGIN : ABSENT;
    }
}
