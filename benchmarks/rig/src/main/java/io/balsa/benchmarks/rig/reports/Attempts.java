package io.balsa.benchmarks.rig.reports;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;

import io.balsa.benchmarks.rig.plan.Plan;

/** Repeats a sample or a start that the computer has disturbed. The choice looks at no rate, latency or name. */
public final class Attempts {
    /** Names the number of attempts that were left out. */
    static final String RETRIES = "retries";
    /** Names the figure that is 1 where the kept attempt is distrusted too, and else 0. */
    static final String DISTRUSTED = "distrusted";

    private Attempts() {
    }

    /** Measures once and returns the cells, which are fewer if it fails. */
    public interface Start {
        List<Cell> run() throws Exception;
    }

    /** Returns the cells of the first trusted attempt or, after {@code maxRetries}, those of the least disturbed. */
    public static List<Cell> leastDisturbed(String job, int maxRetries, Start start) throws Exception {
        List<Cell> kept = start.run();
        int retries = 0;
        while (retries < maxRetries && disturbance(kept) > Plan.MAX_FOREIGN_CORES) {
            retries++;
            System.err.printf(Locale.ROOT, "rig: others took %.2f of a core from %s; retry %d of %d%n",
                disturbance(kept), job, retries, maxRetries);
            final List<Cell> next = start.run();
            // An attempt that failed early had less time to be disturbed, so the number of figures comes first.
            final long moreFigures = foreignCores(next).count() - foreignCores(kept).count();
            if (moreFigures > 0 || (moreFigures == 0 && disturbance(next) < disturbance(kept))) {
                kept = next;
            }
        }
        final Map<String, Double> marks =
            Map.of(RETRIES, (double) retries, DISTRUSTED, disturbance(kept) > Plan.MAX_FOREIGN_CORES ? 1.0 : 0.0);
        return kept.stream().map(cell -> isWatched(cell) ? cell.with(marks) : cell).toList();
    }

    private static double disturbance(List<Cell> cells) {
        return foreignCores(cells).max().orElse(0);
    }

    private static DoubleStream foreignCores(List<Cell> cells) {
        return cells.stream().filter(Attempts::isWatched)
            .mapToDouble(cell -> cell.number("othersCpu") + cell.number("steal"));
    }

    /** A sample that has had its own attempts does not repeat its start as well. */
    private static boolean isWatched(Cell cell) {
        return cell.values().containsKey("othersCpu") && cell.values().containsKey("steal")
            && !cell.values().containsKey(RETRIES);
    }
}
