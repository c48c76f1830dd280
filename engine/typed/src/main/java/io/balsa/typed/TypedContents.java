package io.balsa.typed;

import java.lang.invoke.MethodHandles;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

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

    private final TypedMachine<?, ?, ?> machine;
    private final RecordCodec<?> states;

    TypedContents(TypedMachine<?, ?, ?> machine, RecordCodec<?> states) {
        this.machine = machine;
        this.states = states;
    }

    @Override
    public Frozen freeze() {
        return new FrozenState(states, machine.snapshot());
    }

    private record FrozenState(RecordCodec<?> codec, @Nullable Object state) implements Frozen {
        @Override
        public Digest digest(Runnable onProgress) {
            final DigestWalk walk = new DigestWalk(onProgress);
            final SortedMap<String, Long> components = new TreeMap<>();
            LiveMaps.beginSnapshot();
            try {
                if (state != null && codec.shape() instanceof RecordShape record) {
                    record.digestComponents(state, walk, components);
                } else {
                    components.put("", codec.shape().digest(state, walk));
                }
            } finally {
                LiveMaps.endSnapshot();
            }
            return new Digest(rules(), Collections.unmodifiableSortedMap(components), walk.values());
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
