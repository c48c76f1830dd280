package io.balsa.benchmarks.drill;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Checks by the drill's own clock that a lock has one holder at a time, and that its fencing tokens rise. */
final class Tenures {
    private final List<Tenure> all = new ArrayList<>();

    /**
     * Holds one grant of the lock.
     *
     * @param askedNs   before the request was sent
     * @param grantedNs after the reply came
     * @param untilNs   when the holder began to release the lock, or the earliest end that the store promises
     */
    record Tenure(int client, long token, long askedNs, long grantedNs, long untilNs) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "client %d with token %d (asked at %.3f s, held from %.3f to %.3f s)",
                client, token, askedNs / 1e9, grantedNs / 1e9, untilNs / 1e9);
        }
    }

    synchronized void add(Tenure tenure) {
        all.add(tenure);
    }

    synchronized int size() {
        return all.size();
    }

    /** Returns a line for each grant that came too early. Tokens give the order in which the store made the grants. */
    synchronized List<String> violations() {
        all.sort(Comparator.comparingLong(Tenure::token));
        final List<String> violations = new ArrayList<>();
        Tenure longest = null;
        long lastToken = -1;
        for (Tenure next : all) {
            if (next.token() == lastToken) {
                violations.add("store: the lock's token was given twice, also to " + next);
            } else if (longest != null && next.grantedNs() < longest.untilNs()) {
                violations.add("store: the lock went to " + next + " before the end of " + longest);
            }
            lastToken = next.token();
            longest = longest == null || next.untilNs() > longest.untilNs() ? next : longest;
        }
        return violations;
    }
}
