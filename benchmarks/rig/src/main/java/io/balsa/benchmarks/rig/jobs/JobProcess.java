package io.balsa.benchmarks.rig.jobs;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Span;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Tails;
import io.balsa.benchmarks.rig.watch.Incident;
import io.balsa.benchmarks.rig.watch.Safepoints;
import io.balsa.benchmarks.rig.watch.Watch;
import io.balsa.harness.Child;
import io.balsa.harness.EmulatedDisk;
import io.balsa.harness.EmulatedDisks;
import io.balsa.harness.Launch;
import io.balsa.raft.shared.Trees;

/** Gives a measuring process its turns, reads its cells, and watches the computer during its open loops. */
final class JobProcess implements AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Job job;
    private final Path scratch;
    private final Path memory;
    private final Path data;
    private final List<EmulatedDisk> disks = new ArrayList<>();
    private final Child process;
    private final List<Cell> cells = new ArrayList<>();
    private final List<Watched> openLoops = new ArrayList<>();
    private boolean waits;
    private boolean hasFailed;

    private record Watched(Cell cell, Watch.Seen seen) {}

    /** Starts the process, with a fresh directory under {@code dir} and another in memory. Its first turn begins. */
    JobProcess(Job job, Path dir, int firstPort) throws IOException, InterruptedException {
        this.job = job;
        scratch = Files.createTempDirectory(dir, "rig-");
        memory = Files.createTempDirectory(job.ownDisks() || Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : dir,
            "balsa-rig-");
        data = job.ownDisks() ? memory.resolve("disks") : scratch;
        try {
            process = Launch.of(job.command(scratch, data, memory, firstPort))
                .variables(job.ownDisks() ? emulateDisks() : Map.of()).errorsTo(Redirect.INHERIT).start();
        } catch (IOException | InterruptedException e) {
            deleteDirectories();
            throw e;
        }
    }

    private Map<String, String> emulateDisks() throws IOException, InterruptedException {
        final EmulatedDisks emulated = EmulatedDisks.create(scratch, memory,
            IntStream.range(0, Subject.NODES).mapToObj(id -> Setting.home(data, id)).toList());
        disks.addAll(emulated.disks());
        return emulated.variables();
    }

    String title() {
        return job.title();
    }

    /** Returns whether the process has failed, or has reported nothing but failed measurements. */
    boolean hasFailed() {
        return hasFailed
            || (!cells.isEmpty() && cells.stream().allMatch(cell -> cell.values().containsKey("failure")));
    }

    boolean waits() {
        return waits;
    }

    /** Returns when the process waits for its next turn, or has ended. After {@code limitNs} it is killed. */
    void takeTurn(String round, long limitNs) throws InterruptedException {
        final Future<?> limit =
            CompletableFuture.runAsync(this::kill, CompletableFuture.delayedExecutor(limitNs, TimeUnit.NANOSECONDS));
        try {
            if (waits) {
                process.send("");
            }
            waits = read(round);
            if (!waits && process.awaitExit() != 0) {
                hasFailed = true;
                System.err.println("rig: " + job.title() + " failed with status " + process.status() + ", see above");
            }
        } catch (IOException e) {
            System.err.println("rig: " + job.title() + " failed: " + e.getMessage());
            hasFailed = true;
            waits = false;
            kill();
        } finally {
            limit.cancel(false);
        }
    }

    private boolean read(String round) throws IOException, InterruptedException {
        Watch watch = null;
        try {
            for (String line = process.output().readLine(); line != null; line = process.output().readLine()) {
                if (line.equals(Turn.REQUEST)) {
                    return true;
                } else if (line.equals(Watch.REQUEST)) {
                    watch = new Watch(data);
                } else if (line.startsWith(Cell.PREFIX) && watch != null) {
                    openLoops.add(new Watched(cell(line, round), watch.stop()));
                    watch = null;
                } else if (line.startsWith(Cell.PREFIX)) {
                    cells.add(cell(line, round));
                }
            }
            return false;
        } finally {
            if (watch != null) { // the process has failed
                watch.stop();
            }
        }
    }

    /** The first turn has no neighbours, since warm-ups lie between it and those of the others. */
    private Cell cell(String line, String round) {
        final Cell printed = Cell.parse(line);
        final Cell cell = printed.with("system",
            job.system() + job.map() + printed.values().getOrDefault(Cell.SNAPSHOTS, "") + job.build().suffix());
        return waits ? cell.with(Cell.ROUND, round) : cell;
    }

    /** Returns all cells. It analyses the open loops, which would disturb a measurement. */
    List<Cell> cells() throws IOException {
        final List<Cell> all = new ArrayList<>(cells);
        for (List<Watched> turns : openLoops.stream().collect(
            Collectors.groupingBy(turn -> turn.cell().identity(), LinkedHashMap::new, Collectors.toList())).values()) {
            all.addAll(analysed(turns));
        }
        return all;
    }

    private List<Cell> analysed(List<Watched> turns) throws IOException {
        final List<Incident> incidents = new ArrayList<>(Safepoints.read(memory));
        final List<Timeline> timelines = new ArrayList<>();
        final List<Cell> measured = new ArrayList<>();
        for (Watched turn : turns) {
            incidents.addAll(turn.seen().incidents());
            timelines.add(Timeline.read(memory.resolve(turn.cell().values().get(Cell.TIMELINE))));
            measured.add(turn.cell().with(Map.of("privileged", turn.seen().privileged() ? 1.0 : 0.0)));
        }
        final List<Span> stalls = disks.stream().flatMap(disk -> disk.stalls().stream())
            .map(stall -> new Span(stall.fromNs(), stall.toNs())).toList();
        stalls.forEach(stall -> incidents.add(new Incident(Incident.Cause.DISK, stall)));
        return new Tails(timelines, incidents, stalls).cells(measured);
    }

    void kill() {
        process.close();
    }

    @Override
    public void close() throws IOException {
        kill();
        deleteDirectories();
    }

    private void deleteDirectories() throws IOException {
        Trees.delete(scratch);
        Trees.delete(memory);
    }
}
