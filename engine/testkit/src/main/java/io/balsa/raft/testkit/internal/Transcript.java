package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Queue;

/** Keeps a run's last events, one line each. It is on only in replays, since formatting costs more than the run. */
public final class Transcript {
    /** The number of lines kept, which {@code -Dtranscript=N} sets. */
    private static final int LINES = Integer.getInteger("transcript", 400);

    private final boolean on;
    private final Queue<String> lines = new ArrayDeque<>();
    private long written;

    public Transcript(boolean on) {
        this.on = on;
    }

    /** Returns whether lines are kept. Callers check this before they build costly text. */
    boolean isOn() {
        return on;
    }

    void line(long nowNs, int node, String what) {
        if (on) {
            if (lines.size() == LINES) {
                lines.remove();
            }
            lines.add(String.format(Locale.ROOT, "%12.6f ms  n%d  %s", nowNs / 1e6, node, what));
            written++;
        }
    }

    @Override
    public String toString() {
        return (written > lines.size() ? "... " + (written - lines.size()) + " earlier events\n" : "")
            + String.join("\n", lines);
    }
}
