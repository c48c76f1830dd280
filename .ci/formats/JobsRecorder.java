import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.coordinator.Coordinator;
import io.balsa.mapreduce.coordinator.CoordinatorNode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.mmap.LogDump;
import io.balsa.raft.testkit.internal.DirectoryArchive;

/**
 * Writes the directory of a coordinator with the version on the class path, which ends as by {@code kill -9}: one job is
 * done, another one in its midst, a snapshot lies between the two halves of its story, and the log has rolled.
 * <pre>
 *   killed  DIR         the directory; run it where DIR may be given as a relative path
 *   pack    DIR FILE    packs it, with a dump of its log beside it
 * </pre>
 */
final class JobsRecorder {
    private static final long DONE = 0xD0E;
    private static final long HALF = 0xB0B;
    /** A coordinator's group is told by its addresses, so the directory is only good for these. */
    private static final String MEMBER = "127.7.1.43:17001";
    private static final String LINK = "127.7.1.43:17003";
    private static final Claimant FIRST = new Claimant(7, 0);
    private static final Claimant SECOND = new Claimant(7, 1);
    private static final Sums SUMS = new Sums(10, 20, 1, List.of("line 3"), Counters.of(Map.of("seen", 5L)));

    private final Path dir;
    private final RemoteCoordination remote;

    private JobsRecorder(Path dir) {
        this.dir = dir;
        CoordinatorNode.start(new CoordinatorNode.Options(0, new TreeMap<>(Map.of(0, MEMBER)), LINK, dir.resolve("c0"),
            true, false, Coordinator.LEASE));
        remote = RemoteCoordination.open(List.of(LINK), Duration.ofSeconds(30));
    }

    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        final Path dir = Path.of(arguments[1]);
        if (arguments[0].equals("pack")) {
            pack(dir, Path.of(arguments[2]));
            return;
        }
        new JobsRecorder(dir).record();
        // as by kill -9: nothing is closed, no hook runs
        Runtime.getRuntime().halt(0);
    }

    private void record() throws IOException {
        expect(Answer.Heard.ACCEPTED, submit(DONE, 1, 1));
        expect(AttemptId.class, new Request.Claim(FIRST, 1));
        expect(Answer.Heard.ACCEPTED, mapDone(DONE, 0, 1));
        expect(AttemptId.class, new Request.Claim(FIRST, 2));
        expect(Answer.Heard.ACCEPTED, new Request.ReduceDone(new AttemptId(DONE, TaskKind.REDUCE, 0, 1), List.of(),
            SUMS));
        awaitPublished();
        expect(Answer.Heard.ACCEPTED, submit(HALF, 3, 2));
        expect(AttemptId.class, new Request.Claim(FIRST, 3));
        final String zeros = "\0".repeat(32 << 10); // a coordinator cuts longer messages
        for (int i = 0; i < 576; i++) { // what changes nothing is in the log as well: it rolls, and is compacted
            expect(Answer.Heard.STALE, new Request.RunLost(new AttemptId(99, TaskKind.REDUCE, 0, 1), 0, 1, zeros));
        }
        awaitSnapshot();
        expect(Answer.Heard.ACCEPTED, mapDone(HALF, 0, 2));
        expect(AttemptId.class, new Request.Claim(SECOND, 1));
    }

    private static Request.Submit submit(long job, int maps, int reduces) {
        final JobSpec spec = new JobSpec("recorded", new JobSpec.JobClasses("M", "R", Optional.empty(),
            Optional.empty(), "K", "V"), List.of(), InputFormat.WHOLE_FILES, List.of("/in/*"), reduces,
            "target/recorded-jobs/out", "target/recorded-jobs/work", 1 << 20, 1 << 20, false, false, 0, 3, 600_000,
            false, new TreeMap<>());
        final List<Split> splits = IntStream.range(0, maps).mapToObj(i -> new Split("/in/" + i, 0, 100 + i)).toList();
        return new Request.Submit(job, reduces, 3, new JobFlags(false, false), splits, EncodedSpec.of(spec));
    }

    private static Request.MapDone mapDone(long job, int map, int reduces) {
        final List<Run> runs =
            IntStream.range(0, reduces).mapToObj(reduce -> new Run(1, 100 + reduce, 0xC0C0 + reduce)).toList();
        return new Request.MapDone(new AttemptId(job, TaskKind.MAP, map, 1), runs, SUMS);
    }

    private void expect(Object expected, Request request) {
        final Answer answer = remote.ask(request).join();
        final boolean task = answer instanceof Answer.RunMap || answer instanceof Answer.RunReduce;
        if (expected == AttemptId.class ? !task : !expected.equals(answer)) {
            throw new IllegalStateException(request.getClass() + ": " + answer);
        }
    }

    private void awaitPublished() {
        while (!(remote.ask(new Request.Look(DONE)).join() instanceof Answer.Seen seen
            && seen.jobs().get(0).ended() == Ended.DONE)) {
            LockSupport.parkNanos(5_000_000);
        }
    }

    private void awaitSnapshot() throws IOException {
        for (int attempt = 0; attempt < 12_000; attempt++) {
            try (Stream<Path> files = Files.list(dir.resolve("c0/snapshots"))) { // a walk trips over renamed files
                if (files.anyMatch(file -> file.toString().endsWith(".snapshot"))) {
                    return;
                }
            }
            LockSupport.parkNanos(5_000_000);
        }
        throw new IllegalStateException("no snapshot within a minute; this version logs less of the long requests");
    }

    private static void pack(Path dir, Path archive) throws IOException {
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir.resolve("c0"), line -> lines.add(line.replace(dir + "/c0/", "")));
        Files.write(dir.resolve("c0.dump"), lines);
        try (OutputStream out = Files.newOutputStream(archive)) {
            DirectoryArchive.pack(dir, out);
        }
    }
}
