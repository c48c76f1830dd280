package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs BullMQ, Bee-Queue and RQ unchanged, and moves and kills leaders while they work. */
@Tag("clients")
@Timeout(900)
class JobQueuesIT {
    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final long PATIENCE_S = LockStore.PATIENCE.toSeconds();

    @TempDir
    private Path dir;

    @Test
    void bullMqHasItsFeaturesAndLosesNoJob() throws Exception {
        try (BalsaGroup group = new BalsaGroup(dir)) {
            final String port = Integer.toString(group.clientPort());
            try (Jobs features = new Jobs(Interpreters.node("bullmq.js", List.of("features", port)))) {
                features.finish();
            }
            for (int kill = 0; kill < KILLS; kill++) {
                final String queue = "jobs" + kill;
                final List<String> arguments = with(group, "failover", queue);
                for (final String id : killLeader(group, Interpreters.node("bullmq.js", arguments))) {
                    assertEquals(1L, LockStore.ask(group.clientPort(), "HEXISTS", "bull:" + queue + ":" + id,
                        "finishedOn"), id);
                }
            }
        }
    }

    /** These programs never send a script again while their connections last. They stay at nodes 0 and 1. */
    @ParameterizedTest
    @ValueSource(strings = {"flows", "bees"})
    void scriptsOutliveAHandOverAndAKill(String program) throws Exception {
        try (BalsaGroup group = new BalsaGroup(dir)) {
            group.lead(0);
            try (Jobs jobs = new Jobs(Interpreters.node("loaded-once.js", with(group, program)))) {
                jobs.awaitProgress();
                group.lead(2);
                jobs.awaitProgress();
                group.killLeader(Duration.ZERO);
                jobs.awaitProgress();
                jobs.finish();
                assertEquals(List.of(), jobs.added.stream().filter(id -> !jobs.done.contains(id)).toList(), "lost");
            }
        }
    }

    /** RQ 1.13 takes a job with BLPOP, and loses it if that reply is lost. So its worker is at a node that stays. */
    @Test
    void rqLosesNoJob() throws Exception {
        try (BalsaGroup group = new BalsaGroup(dir)) {
            for (int kill = 0; kill < KILLS; kill++) {
                final List<String> arguments = with(group, "jobs" + kill, "" + group.clientPort());
                for (final String id : killLeader(group, Interpreters.pythonWithRq("rq_jobs.py", arguments))) {
                    assertEquals("finished", LockStore.ask(group.clientPort(), "HGET", "rq:job:" + id, "status"), id);
                }
            }
        }
    }

    private static List<String> with(BalsaGroup group, String... first) {
        return Stream.concat(Stream.of(first), group.ports().stream().map(String::valueOf)).toList();
    }

    /** Kills the leader while a program adds and runs jobs, and returns those whose adding was acknowledged. */
    private static Set<String> killLeader(BalsaGroup group, Launch program) throws Exception {
        try (Jobs jobs = new Jobs(program)) {
            jobs.awaitProgress();
            group.killLeader(Duration.ZERO);
            jobs.awaitProgress();
            group.recover();
            jobs.finish();
            System.out.printf(Locale.ROOT, "%s: added %d, done %d%n", program.words().get(1), jobs.added.size(),
                jobs.done.size());
            assertEquals(List.of(), jobs.added.stream().filter(id -> !jobs.done.contains(id)).toList(), "lost");
            return jobs.added;
        }
    }

    /** Runs a program, and collects the jobs that it reports as added and as done. */
    private static final class Jobs implements AutoCloseable {
        final Set<String> added = ConcurrentHashMap.newKeySet();
        final Set<String> done = ConcurrentHashMap.newKeySet();
        private final Semaphore adds = new Semaphore(0);
        private final Semaphore runs = new Semaphore(0);
        private final Child process;
        private final Thread reader;

        Jobs(Launch program) throws IOException {
            process = program.start();
            reader = Thread.ofPlatform().daemon().start(() -> process.output().lines().forEach(this::note));
        }

        private void note(String line) {
            final String id = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("added ") && added.add(id)) {
                adds.release();
            } else if (line.startsWith("done ") && done.add(id)) {
                runs.release();
            }
        }

        void awaitProgress() throws InterruptedException {
            for (final Semaphore progress : List.of(adds, runs)) {
                progress.drainPermits();
                assertTrue(progress.tryAcquire(10, PATIENCE_S, TimeUnit.SECONDS), "the jobs do not go on");
            }
        }

        void finish() throws IOException, InterruptedException {
            process.endInput();
            assertTrue(process.endsWithin(Duration.ofSeconds(PATIENCE_S)), "a job does not finish");
            assertEquals(0, process.status());
            reader.join();
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
