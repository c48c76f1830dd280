package io.balsa.mapreduce.streaming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.cli.Main;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.worker.LocalRun;
import io.balsa.mapreduce.worker.TaskClock;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However a task ends, the processes of its command end too, and its working folder is removed. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("system")
final class ProcessTreeTest {
    /** Starts an orphan, a child and a child in another session, all deaf to SIGTERM, and lists them in a file. */
    private static final String FAMILY = """
        trap '' TERM
        { pwd; echo $$; (sleep 600 >&2 & echo $!); sleep 600 >&2 & echo $!; setsid sleep 600 >&2 & echo $!; } >list
        mv list "$list"
        wait
        """;

    private static final String AFTER_EXIT = "while kill -0 $$; do sleep 0.05; done 2>&-; ";

    @TempDir
    private Path dir;

    @BeforeAll
    static void needsLinux() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "this system has no /proc");
        StreamingTest.assumeProgram("setsid");
        StreamingTest.assumeProgram("pgrep");
    }

    private Job job(String mapper) throws IOException {
        return Job.named("test").mapperCommand(mapper).reducerCommand("cat").maxAttempts(1)
            .option("list", dir + "/list").input(Files.writeString(dir.resolve("in"), "a\n").toString())
            .output(dir.resolve("out"));
    }

    private List<String> awaitList() throws Exception {
        Poll.await("the command lists its processes", this::isListed);
        return Files.readAllLines(dir.resolve("list"));
    }

    /** Returns whether the list has the folder and a process. */
    private boolean isListed() {
        try {
            return Files.readAllLines(dir.resolve("list")).size() > 1;
        } catch (final IOException missing) {
            return false;
        }
    }

    /** Runs a job that must fail, on a clock that starts once its command has listed its processes. */
    private LocalRun.End failAfterListing(Job job) throws InterruptedException {
        final CompletableFuture<Long> listedNs = new CompletableFuture<>();
        final LocalRun.End end = TaskClock.run(job, new Tasks(), () -> {
            if (isListed()) {
                listedNs.complete(System.nanoTime());
            }
            return listedNs.isDone() ? System.nanoTime() - listedNs.join() : 0;
        });
        assertEquals(Ended.FAILED, end.status().ended());
        return end;
    }

    private void awaitNothingLeft() throws Exception {
        final List<String> list = awaitList();
        Poll.await("the folder and the processes of " + list + " are gone",
            () -> !Files.exists(Path.of(list.getFirst())) && list.stream().skip(1).noneMatch(ProcessTreeTest::runs));
    }

    /** A container's first process may leave a dead orphan unreaped, which the JDK takes for alive. */
    private static boolean runs(String pid) {
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (final IOException gone) {
            return false;
        }
    }

    @Test
    void whenTheCommandExits() throws Exception {
        MapReduce.run(job("exec >\"$list\" 2>&1; pwd; sleep 600 & echo $!"));
        awaitNothingLeft();
    }

    @Test
    void alsoInAGroupOfTheirOwnAndHoldingOnlyStderr() throws Exception {
        StreamingTest.assumeProgram("bash");
        final JobResult result = MapReduce.run(job("cat; exec >\"$list\"; pwd; "
            + "bash -c 'set -m; sleep 600 & echo $!; sleep 600 2>&- & echo $!'; setsid sleep 600 & echo $!"));
        assertEquals("a\t\n", Files.readString(result.outputs().getFirst()));
        awaitNothingLeft();
    }

    @Test
    void butAChildMayReadAndWriteAfterTheCommandHasExited() throws Exception {
        final Job job = job("exec 3<&0; { " + AFTER_EXIT + "sort -n <&3; echo reporter:counter:a,b,1 >&2; } &")
            .reducerCommand("exec 3<&0; { " + AFTER_EXIT + "grep -c . /dev/stdin <&3; } &");
        Files.writeString(dir.resolve("in"), "a line\n".repeat(100_000));
        final JobResult result = MapReduce.run(job);
        assertEquals("100000\n", Files.readString(result.outputs().getFirst()));
        assertEquals(1, result.counters().get("a.b"));
    }

    @Test
    @Tag("slow")
    void andAChildMayComputeInSilence() throws Exception {
        final Job job = job("{ sleep 6 & while kill -0 $!; do :; done 2>&-; echo late; } &");
        assertEquals("late\t\n", Files.readString(MapReduce.run(job).outputs().getFirst()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sleep 600", "setsid sleep 600", "bash -c 'set -m; sleep 600 & wait'",
        "sh -c 'sleep 600 & while :; do :; done'",
        "sh -c 'while sleep 0.5; do echo reporter:status:alive >&2; done'"})
    void aSilentChildThatHoldsTheOutputFailsTheTask(String child) throws Exception {
        StreamingTest.assumeProgram("bash");
        final Job job = job(child + " & { pwd; echo $!; } >\"$list\"").taskTimeout(2, TimeUnit.SECONDS);
        final LocalRun.End end = failAfterListing(job);
        final String message = end.status().message();
        assertTrue(message.matches(".* has exited, but process.* " + awaitList().getLast()
            + " \\(.*sleep .* still held its output, so its processes were killed; .*"), message);
        // Without this cause, a worker that notices the timeout first would put its own message in place.
        assertInstanceOf(TimeoutException.class, end.cause().orElseThrow().getCause());
        awaitNothingLeft();
    }

    /** The server opens the command's stderr, as a shared ssh connection is handed it. */
    @Test
    void anOlderProcessThatHoldsStderrIsLeftAlone() throws Exception {
        assumeTrue(ProcessEntry.AVAILABLE);
        Launch.of("mkfifo", "ask", "answer").in(dir).run().expect(0);
        try (Child server = Launch.of("sh", "-c", "read pid <ask; exec 3>/proc/$pid/fd/2; echo >answer; exec sleep 600")
            .in(dir).start()) {
            final long started = ProcessEntry.read(server.pid()).orElseThrow().started();
            Poll.await("the next hundredth of a second begins", () -> startOfANewProcess() > started);
            final JobResult result = MapReduce.run(job("cd " + dir + "; echo $$ >ask; read _ <answer; cat"));
            assertEquals("a\t\n", Files.readString(result.outputs().getFirst()));
            assertTrue(server.isAlive());
        }
    }

    private static long startOfANewProcess() throws IOException {
        try (Child cat = Launch.of("cat").start()) {
            return ProcessEntry.read(cat.pid()).orElseThrow().started();
        }
    }

    @Test
    void aFailedCommandWaitsForNoChild() throws Exception {
        final Job job = job("while :; do :; done & { pwd; echo $!; } >\"$list\"; exit 3");
        final String message = assertThrows(JobFailedException.class, () -> MapReduce.run(job)).getMessage();
        assertTrue(message.endsWith("ended with status 3"), message);
        awaitNothingLeft();
    }

    @Test
    void whenItTimesOut() throws Exception {
        final Job job = job("echo waiting >&2\n" + FAMILY).taskTimeout(2, TimeUnit.SECONDS);
        assertTimedOut(failAfterListing(job).cause().orElseThrow());
    }

    /** As on Spark. */
    @Test
    void whenItTimesOutAndNobodyWatchesItsTask() throws Exception {
        final Job job = job("cat").reducerCommand("echo waiting >&2\n" + FAMILY).taskTimeout(2, TimeUnit.SECONDS);
        final Throwable failure = assertThrows(JobFailedException.class, () -> MapReduce.runSequentially(job));
        assertTimedOut(((Ending) failure.getCause()).end());
    }

    private void assertTimedOut(Throwable failure) throws Exception {
        assertTrue(failure.getMessage().contains("for 2 s; let the command write reporter:status:"), failure::toString);
        assertEquals("The command's last lines on stderr:\n\twaiting", ((TaskFailed) failure).details());
        awaitNothingLeft();
    }

    @Test
    void butAStatusIsProgress() throws Exception {
        ReportingCommand.run(job("cat"), "reporter:status:$i", dir);
        assertEquals("a\t\n", Files.readString(dir.resolve("out/mr-out-0")));
    }

    @ParameterizedTest
    @ValueSource(strings = {FAMILY, "{ " + AFTER_EXIT + "timeout 600 sleep 600 & { pwd; echo $!; } >\"$list\"; } &"})
    void whenTheJobIsCancelled(String mapper) throws Exception {
        final Job job = job(mapper);
        final Thread caller = Thread.currentThread();
        final FutureTask<Void> cancel = new FutureTask<>(() -> {
            awaitList();
            caller.interrupt();
            return null;
        });
        Thread.ofPlatform().daemon().start(cancel);
        assertThrows(InterruptedException.class, () -> MapReduce.run(job, TaskThreads.virtual(1)));
        cancel.get();
        awaitNothingLeft();
    }

    @Test
    void whenItsBackupWins() throws Exception {
        final Job job = job("read line; if [ $line = a ] && mkdir \"$list.first\"; then\n" + FAMILY
            + "fi\nuntil [ -e \"$list\" ]; do sleep 0.05; done; echo $line")
            .splitBytes(2).backups();
        Files.writeString(dir.resolve("in"), "a\nb\nc\n");
        assertEquals("a\t\nb\t\nc\t\n", Files.readString(MapReduce.run(job, TaskThreads.virtual(2)).outputs().get(0)));
        awaitNothingLeft();
    }

    @Test
    void aCommandNeverBeginsIfItsWorkerDiesWhileStartingIt() throws Exception {
        final Process shell = Warden.command("touch begun").directory(dir.toFile()).start();
        shell.getOutputStream().close();
        shell.waitFor();
        assertFalse(Files.exists(dir.resolve("begun")));
    }

    @Test
    void whenTheWorkerIsKilled() throws Exception {
        final Child mr = Jvm.withoutFlags(Main.class, "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED")
            .with("run", "--mapper", "env >\"$list.env\"\n" + FAMILY, "-D", "list=" + dir + "/list",
                "--input", Files.writeString(dir.resolve("in"), "a\n"), "--out", dir + "/out")
            .environment(ClusterKey.generate()::exportTo).outputTo(dir.resolve("said")).start();
        try {
            awaitList();
        } finally {
            mr.kill(); // it alone: its commands must end by themselves
        }
        awaitNothingLeft();
        assertFalse(Files.readString(dir.resolve("list.env")).contains(ClusterKey.VARIABLE));
    }
}
