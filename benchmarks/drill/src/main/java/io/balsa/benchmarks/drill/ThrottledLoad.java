package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.balsa.benchmarks.hosts.Throttle;
import io.balsa.harness.Child;
import io.balsa.harness.Launch;

/** Runs a {@link ThrottledClient} for a part of every 100 ms, and records its silences by the drill's clock. */
final class ThrottledLoad {
    private static final String NAME = "the throttled client";

    private final Journal journal;
    private final Child process;
    private final Throttle throttle;
    private final Set<String> answeredKinds = ConcurrentHashMap.newKeySet();
    private volatile Map<String, Silences> silences = Map.of();

    /** The throttle begins once each kind of call has been answered, so the start of the JVM is no silence. */
    ThrottledLoad(List<String> command, int runMs, Group service, Journal journal)
        throws IOException, InterruptedException {
        this.journal = journal;
        process = Launch.of(command).withoutSettings().start();
        Thread.ofPlatform().daemon().name(NAME).start(() -> process.output().lines().forEach(this::onLine));
        awaitAnswers(service);
        throttle = new Throttle(process.pid(), runMs);
        final Map<String, Silences> begun = new LinkedHashMap<>();
        ThrottledClient.KINDS.forEach(kind -> begun.put(kind, new Silences(kind, service.name(), journal)));
        silences = begun;
    }

    /** Waits for a further answer to each kind of call. */
    void awaitAnswers(Group service) throws IOException, InterruptedException {
        answeredKinds.clear();
        service.await("answers of each kind to " + NAME, () -> answeredKinds.containsAll(ThrottledClient.KINDS));
    }

    private void onLine(String line) {
        if (silences.containsKey(line)) {
            silences.get(line).onAnswer();
        }
        if (ThrottledClient.KINDS.contains(line)) {
            answeredKinds.add(line);
        } else {
            System.getLogger(ThrottledLoad.class.getName()).log(System.Logger.Level.INFO,
                Journal.time(journal.nowNs()) + " " + NAME + ": " + line);
        }
    }

    /** Ends the client, and returns what it saw. */
    String stop() {
        final String summary =
            NAME + ": " + silences.values().stream().map(Silences::describe).collect(Collectors.joining("; "));
        if (!process.isAlive()) {
            journal.finding(NAME + " has ended by itself, with status " + process.status() + "; see drill.log");
        } else if (silences.values().stream().anyMatch(kind -> kind.answers() == 0)) {
            journal.finding("a part of the load was never answered: " + summary);
        }
        throttle.close();
        process.kill();
        return summary;
    }
}
