package io.balsa.node.shared;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the name that a user may have meant by a mistyped one. */
public final class NearestName {
    private NearestName() {
    }

    /** Returns the name with the fewest typing errors, if they are few for its length, or one that begins so. */
    public static Optional<String> of(String typed, Collection<String> names) {
        final Optional<String> longer = names.stream().filter(name -> typed.length() > 1 && name.startsWith(typed))
            .min(Comparator.comparingInt(String::length));
        return longer.isPresent() ? longer
            : names.stream().filter(name -> distance(typed, name) <= Math.max(1, name.length() / 3))
                .min(Comparator.comparingInt((String name) -> distance(typed, name)).thenComparing(name -> name));
    }

    /** Counts the characters to add, drop, replace or swap with the next one. */
    public static int distance(String from, String to) {
        final int[][] steps = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    steps[i][j] = i + j;
                    continue;
                }
                final int replaced = steps[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                steps[i][j] = Math.min(replaced, 1 + Math.min(steps[i - 1][j], steps[i][j - 1]));
                if (i > 1 && j > 1 && from.charAt(i - 1) == to.charAt(j - 2)
                    && from.charAt(i - 2) == to.charAt(j - 1)) {
                    steps[i][j] = Math.min(steps[i][j], 1 + steps[i - 2][j - 2]);
                }
            }
        }
        return steps[from.length()][to.length()];
    }
}
