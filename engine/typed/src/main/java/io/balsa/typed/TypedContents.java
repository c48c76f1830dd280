package io.balsa.typed;

import java.lang.invoke.MethodHandles;
import java.time.temporal.TemporalAccessor;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.balsa.raft.shared.StateContents;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.LiveMaps;
import io.balsa.typed.internal.codec.RecordShape;
import io.balsa.typed.internal.codec.ValueDigest;
import org.jspecify.annotations.Nullable;

/** Digests the snapshots of a typed machine by the rules of {@link ValueDigest}. */
final class TypedContents implements StateContents {
    /** Must rise when the same state gets other components or digests. */
    private static final int RULES = 1;

    static {
        try { // commands wait for the first freeze too, so it must load no class
            MethodHandles.lookup().ensureInitialized(FrozenState.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a class has access to its nested classes", e);
        }
    }

    private final Supplier<Frozen> freezer;

    <S> TypedContents(TypedMachine<?, ?, S> machine, RecordCodec<S> states) {
        freezer = () -> freeze(states, machine.snapshot());
    }

    @Override
    public Frozen freeze() {
        return freezer.get();
    }

    /** Follows the rule of snapshots: what later commands can change is copied, or else walked at once. */
    private static <S> Frozen freeze(RecordCodec<S> states, S state) {
        try {
            return new FrozenState(states, states.stableCopy(state));
        } catch (IllegalArgumentException noEqualCopy) {
            final Digest digest = new FrozenState(states, state).digest(() -> {});
            return onProgress -> digest;
        }
    }

    private record FrozenState(RecordCodec<?> codec, @Nullable Object state) implements Frozen {
        /**
         * An empty map or collection is left out as null is: where a release has added one, an older snapshot gives
         * null and a replay gives it empty.
         */
        @Override
        public Digest digest(Runnable onProgress) {
            final DigestWalk walk = new DigestWalk(onProgress);
            final SortedMap<String, Long> components = new TreeMap<>();
            final SortedMap<String, Component> orderless = new TreeMap<>();
            walk(walk, (name, value, digest) -> {
                if (name.isEmpty() || (digest != 0 && !RecordShape.isEmpty(value))) {
                    components.merge(name, digest, Long::sum);
                }
                describe(name, value, digest, walk, orderless);
            });
            if (walk.hasMetOrder()) {
                final DigestWalk second = DigestWalk.orderless(onProgress);
                walk(second, (name, value, digest) -> describe(name, value, digest, second, orderless));
            }
            return new Digest(rules(), Collections.unmodifiableSortedMap(components), walk.values(),
                Collections.unmodifiableSortedMap(orderless));
        }

        private void walk(DigestWalk walk, RecordShape.ComponentDigests digests) {
            LiveMaps.beginSnapshot();
            try {
                if (state != null && codec.shape() instanceof RecordShape record) {
                    record.digestComponents(state, walk, digests);
                } else {
                    digests.accept("", state, codec.shape().digest(state, walk));
                }
            } finally {
                LiveMaps.endSnapshot();
            }
        }

        private static void describe(String name, @Nullable Object value, long digest, DigestWalk walk,
                                     Map<String, Component> components) {
            final boolean holdsFrozenMap = walk.takeFrozenMapFlag();
            // The date on which a snapshot was taken is equal at all members, until one has another zone.
            if (value != null && !(value instanceof TemporalAccessor)) {
                components.put(name, new Component(RecordShape.isEmpty(value) ? Component.EMPTY : digest,
                    value instanceof Map || value instanceof Collection || value.getClass().isArray(), holdsFrozenMap));
            }
        }

        /**
         * Keeps releases apart that digest one state differently. A digest covers the stored names, and a release that
         * changes one keeps the former as an alias. The JDK specifies the hash code of a set of texts.
         */
        private int rules() {
            return RULES + 31 * codec.aliasedNames().hashCode();
        }
    }
}
