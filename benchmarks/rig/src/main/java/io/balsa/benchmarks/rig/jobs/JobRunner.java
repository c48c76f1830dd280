package io.balsa.benchmarks.rig.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.reports.Cell;
import org.agrona.CloseHelper;

/** Runs measuring processes in shuffled turns, so that one works at a time. */
public final class JobRunner {
    private static final int CLEAN_UP_MS = 5_000;
    private static final int EX_UNAVAILABLE = 69;

    private final Path dir;
    private final Random order;
    private final Thread measuring = Thread.currentThread();
    private final List<JobProcess> running = new CopyOnWriteArrayList<>();
    private final Map<String, Boolean> alwaysFailedByTitle = new TreeMap<>();
    private boolean ending;

    public JobRunner(Path dir, Random order) {
        this.dir = dir;
        this.order = order;
        Runtime.getRuntime().addShutdownHook(new Thread(this::endEarly, "end"));
    }

    /** Ends the rig with a line that says what the computer lacks. */
    public static void refuse(String obstacle) {
        System.err.println("rig: " + obstacle);
        System.exit(EX_UNAVAILABLE);
    }

    /** Creates the folder for the jobs' data, and returns one line that says why it cannot be used, if so. */
    public static Optional<String> prepareFolder(Path dir) {
        try {
            Files.delete(Files.createTempDirectory(Files.createDirectories(dir), "rig-"));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("--dir " + dir + " cannot be used (" + e.getMessage() + "): name a writable folder");
        }
    }

    /**
     * Starts and warms the jobs one after the other, and then gives each one turn in every round. Returns the cells
     * that they printed. A job that fails, or whose turn exceeds {@code limitNs}, says so, and the others go on.
     */
    public List<Cell> run(List<Job> jobs, long limitNs) throws IOException, InterruptedException {
        // The rounds of different runs stay apart when their files are reported together.
        final String prefix = Integer.toHexString(order.nextInt()) + '/';
        try {
            for (Job job : shuffled(jobs)) {
                if (start(job)) {
                    running.getLast().takeTurn(prefix, limitNs);
                }
            }
            for (int round = 1; running.stream().anyMatch(JobProcess::waits); round++) {
                for (JobProcess process : shuffled(running.stream().filter(JobProcess::waits).toList())) {
                    process.takeTurn(prefix + round, limitNs);
                }
            }
            final List<Cell> cells = new ArrayList<>();
            for (JobProcess process : running) {
                cells.addAll(process.cells());
                alwaysFailedByTitle.merge(process.title(), process.hasFailed(), Boolean::logicalAnd);
            }
            return cells;
        } finally {
            CloseHelper.closeAll(running);
            running.clear();
        }
    }

    /** Ends the rig with status 1 if a job has failed in all its starts. The caller reports the others first. */
    public void exitIfAnyAlwaysFailed() {
        final List<String> titles = alwaysFailed();
        if (!titles.isEmpty()) {
            System.err.println("rig: these failed in every start: " + String.join("; ", titles) + "; see above");
            System.exit(1);
        }
    }

    List<String> alwaysFailed() {
        return alwaysFailedByTitle.keySet().stream().filter(alwaysFailedByTitle::get).toList();
    }

    public <T> List<T> shuffled(List<T> items) {
        final List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, order);
        return copy;
    }

    private synchronized boolean start(Job job) throws IOException, InterruptedException {
        if (!ending) {
            System.err.println(job.title());
            running.add(new JobProcess(job, dir, Ports.firstFor(ProcessHandle.current().pid() + running.size())));
        }
        return !ending;
    }

    /** When this process is told to end: nothing is left running, and the measuring thread cleans up behind it. */
    private void endEarly() {
        synchronized (this) {
            ending = true;
            if (running.isEmpty()) {
                return;
            }
            running.forEach(JobProcess::kill);
        }
        try {
            measuring.join(CLEAN_UP_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
