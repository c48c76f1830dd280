package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.balsa.harness.Child;
import io.balsa.raft.shared.Trees;

/** Runs the process of one member, and reports an end that the drill did not cause. */
final class Node {
    private static final int STOPPED_BY_SIGTERM = 143;
    private static final int STOP_SECONDS = 60;

    private final String name;
    private final int id;
    private final Site site;
    private final Site.Place place;
    private final Journal journal;
    private Child process;
    private boolean endIsNoted;
    private HandOverWait handOverWait = new HandOverWait();

    Node(String group, int id, Site site, Site.Place place, Journal journal) {
        this.name = group + "-" + id;
        this.id = id;
        this.site = site;
        this.place = place;
        this.journal = journal;
    }

    int id() {
        return id;
    }

    Site.Place place() {
        return place;
    }

    synchronized void start(List<String> command) throws IOException {
        process = site.start(place, command, name);
        endIsNoted = false;
        handOverWait = new HandOverWait();
    }

    /** Returns the wait of the present process. */
    synchronized HandOverWait handOverWait() {
        return handOverWait;
    }

    /** Counts the lines with this phrase that all of the member's processes have logged. */
    long countLogged(String phrase) throws IOException {
        final Path log = site.log(name);
        return Files.notExists(log) ? 0
            : Files.readAllLines(log).stream().filter(line -> line.contains(phrase)).count();
    }

    synchronized boolean wasStarted() {
        return process != null;
    }

    /** Returns whether the process runs. An end by itself is a finding. */
    synchronized boolean runs() throws IOException {
        if (process == null || process.isAlive()) {
            return process != null;
        }
        if (!endIsNoted) {
            journal.finding(name + " has ended with status " + process.status() + "; see " + name + ".log");
            ended();
        }
        return false;
    }

    /** Sends SIGKILL, and waits for the end. */
    synchronized void kill() throws IOException {
        if (runs()) {
            process.kill();
            ended();
        }
    }

    /** Sends SIGTERM, and waits for the end. */
    synchronized void stop() throws IOException, InterruptedException {
        if (runs()) {
            process.terminate();
            if (!process.endsWithin(Duration.ofSeconds(STOP_SECONDS))) {
                journal.finding(name + " still runs " + STOP_SECONDS + " s after SIGTERM");
            } else if (process.status() != STOPPED_BY_SIGTERM) {
                journal.finding(name + " has ended with status " + process.status() + " after SIGTERM");
            }
            process.kill();
            ended();
        }
    }

    /** Sends a signal such as {@code STOP}. */
    synchronized void signal(String signal) throws IOException, InterruptedException {
        if (runs()) {
            process.signal(signal);
        }
    }

    /** Kills the process and removes its data. */
    void wipe() throws IOException {
        kill();
        Trees.delete(place.data());
    }

    private void ended() throws IOException {
        endIsNoted = true;
        site.sweep(place);
    }

    @Override
    public String toString() {
        return name;
    }
}
