package io.balsa.raft.internal.compare;

import java.util.HashSet;
import java.util.Set;

/**
 * Names the <i>binding</i> components of a state without a hash: those on which a majority of the voters has agreed
 * after a command. The leader sends it to all members, and their {@link Past} keeps it for the next start.
 *
 * @param rules those of the fingerprints that have agreed
 */
record Binding(int rules, Set<Integer> keys) {
    static final Binding NONE = new Binding(0, Set.of());

    /** Returns the binding under which a member has recorded this fingerprint. */
    static Binding of(Fingerprint recorded) {
        return recorded.isHash() ? NONE : new Binding(recorded.rules(), Set.copyOf(recorded.parts().keySet()));
    }

    /** Returns whether this part of the fingerprint binds. A hash always does. */
    boolean covers(Fingerprint fingerprint, int key) {
        return fingerprint.isHash() || (fingerprint.rules() == rules && keys.contains(key));
    }

    /** Adds the newer binding. It replaces this one if its rules differ, or if the sum would not fit a frame. */
    Binding and(Binding newer) {
        if (newer.keys.isEmpty() || (rules == newer.rules && keys.containsAll(newer.keys))) {
            return this;
        }
        final Set<Integer> all = new HashSet<>(keys);
        all.addAll(newer.keys);
        return rules == newer.rules && all.size() <= Fingerprint.MAX_PARTS ? new Binding(rules, Set.copyOf(all))
            : newer;
    }
}
