package io.balsa.benchmarks.rig.jobs;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Tails;
import io.balsa.benchmarks.rig.watch.Incident;
import io.balsa.benchmarks.rig.watch.Safepoints;
import io.balsa.benchmarks.rig.watch.Watch;

/**
 * Reads the cells that a measuring process prints, and watches the computer during its open loops.
 *
 * @param scratch the process's directory on the disk
 * @param memory  its directory in memory
 */
record JobOutput(Path scratch, Path memory) {
    private record Watched(Cell cell, Watch.Seen seen) {}

    /** Returns when the process has ended. */
    List<Cell> read(BufferedReader lines) throws IOException, InterruptedException {
        final List<Cell> cells = new ArrayList<>();
        final List<Watched> openLoops = new ArrayList<>();
        Watch watch = null;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.equals(Watch.REQUEST)) {
                watch = new Watch(scratch);
            } else if (line.startsWith(Cell.PREFIX) && watch != null) {
                openLoops.add(new Watched(Cell.parse(line), watch.stop()));
                watch = null;
            } else if (line.startsWith(Cell.PREFIX)) {
                cells.add(Cell.parse(line));
            }
        }
        if (watch != null) { // the process has failed
            watch.stop();
        }
        for (Watched loop : openLoops) { // only now, since the work would disturb the next measurement
            final List<Incident> incidents = new ArrayList<>(loop.seen().incidents());
            incidents.addAll(Safepoints.read(memory));
            cells.addAll(new Tails(Timeline.read(memory, (int) loop.cell().number("load")), incidents)
                .cells(loop.cell().with(Map.of("privileged", loop.seen().privileged() ? 1.0 : 0.0))));
        }
        return cells;
    }
}
