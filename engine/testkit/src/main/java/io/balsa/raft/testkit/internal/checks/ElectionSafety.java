package io.balsa.raft.testkit.internal.checks;

import io.balsa.raft.testkit.checks.Violation;
import org.agrona.collections.Long2ObjectHashMap;

/** Checks that a term has at most one leader (Figure 3, §5.2): one node, in one incarnation ({@code life}). */
public final class ElectionSafety {
    private record Leader(int node, int life) {
    }

    private final Long2ObjectHashMap<Leader> leaders = new Long2ObjectHashMap<>();

    /**
     * Checks a node that acts as leader, by its status or by sending entries.
     *
     * @return whether this is the first time that the term's leader is seen
     */
    public boolean onLeader(int node, int life, long term) {
        final Leader known = leaders.get(term);
        if (known == null) {
            leaders.put(term, new Leader(node, life));
        } else if (known.node != node || known.life != life) {
            throw new Violation("Election Safety: term " + term + " is led by n" + known.node + " (life "
                + known.life + ") and by n" + node + " (life " + life + ")");
        }
        return known == null;
    }

    /** Returns how many terms have had a leader. */
    public int elections() {
        return leaders.size();
    }
}
