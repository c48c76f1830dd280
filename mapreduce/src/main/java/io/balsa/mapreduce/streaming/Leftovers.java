package io.balsa.mapreduce.streaming;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds the processes that outlive a command: the members of its session, and younger ones that write to its pipes. An
 * older process may have been handed a pipe, as a shared ssh connection is, and does not belong to the task.
 */
final class Leftovers {
    /** A loop that sleeps and prints a status takes less processor time between two looks. */
    private static final long WORK_TICKS = 5;
    /** No system uses up its pids in this time. */
    private static final long SHORT_RUN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ROUNDS = 100;
    private static final int MAX_NAMES = 3;

    private final long leader;
    private final long leaderStarted;
    private final Path stdout;
    private final Path stderr;
    private final long startNs = System.nanoTime();
    /** For the task's thread. */
    private long ticksSeen;

    /** Takes the pipes by their names in /proc. */
    Leftovers(long leader, Path stdout, Path stderr) {
        this.leader = leader;
        leaderStarted = ProcessEntry.read(leader).map(ProcessEntry::started).orElse(Long.MAX_VALUE);
        this.stdout = stdout;
        this.stderr = stderr;
    }

    /** Returns whether they work now, or have worked since the last call. */
    boolean haveWorked() {
        final List<ProcessEntry> all = find(true);
        final long before = ticksSeen;
        ticksSeen = all.stream().mapToLong(ProcessEntry::ticks).sum();
        return Math.abs(ticksSeen - before) >= WORK_TICKS || all.stream().anyMatch(ProcessEntry::active);
    }

    /** Names the processes that hold stdout. */
    String holders() {
        final List<ProcessEntry> holders =
            ProcessEntry.above(0).stream().filter(process -> process.writesTo(stdout)).toList();
        if (holders.isEmpty()) {
            return "a process that this account cannot see";
        }
        return holders.stream().limit(MAX_NAMES).map(ProcessEntry::describe)
            .collect(Collectors.joining(", ", holders.size() == 1 ? "process " : "processes ",
                holders.size() > MAX_NAMES ? " and " + (holders.size() - MAX_NAMES) + " more" : ""));
    }

    /**
     * Kills them, and those that they start meanwhile. Any thread.
     *
     * @param pipesOpen whether a pipe may still have a writer, the search for which costs more
     */
    void kill(boolean pipesOpen) {
        final Set<Long> killed = new HashSet<>();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            final List<ProcessEntry> found =
                find(pipesOpen).stream().filter(process -> !killed.contains(process.pid())).toList();
            if (found.isEmpty()) {
                return;
            }
            found.forEach(ProcessEntry::kill);
            found.forEach(process -> killed.add(process.pid()));
        }
    }

    private List<ProcessEntry> find(boolean writers) {
        final List<ProcessEntry> all = candidates();
        // The leader has exited, and its pid is given out again only once its session is empty.
        final boolean reused = all.stream().anyMatch(process -> process.pid() == leader);
        return all.stream().filter(process -> (!reused && process.session() == leader)
            || (writers && process.started() >= leaderStarted
                && (process.writesTo(stdout) || process.writesTo(stderr))))
            .toList();
    }

    /** A map may run thousands of short commands, whose children need not be sought among older processes. */
    private List<ProcessEntry> candidates() {
        final boolean ascending = System.nanoTime() - startNs < SHORT_RUN_NS && ProcessEntry.newestPid() >= leader;
        final long self = ProcessHandle.current().pid();
        return ProcessEntry.above(ascending ? leader : 0).stream().filter(process -> process.pid() != self).toList();
    }
}
