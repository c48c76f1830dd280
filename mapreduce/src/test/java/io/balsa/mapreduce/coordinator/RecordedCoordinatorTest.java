package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.balsa.aeron.AeronConfig;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.cli.TestKeys;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.mmap.LogDump;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The directory of a coordinator of each older commit opens whole, and its job goes on. */
@ParameterizedClass
@ValueSource(strings = {"f1143fa", "98f7ee6", "fcb8a450", "5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01",
    "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
@Tag("system")
@ExtendWith(TestKeys.class)
class RecordedCoordinatorTest {
    private static final long DONE = 0xD0E;
    private static final long HALF = 0xB0B;
    /** The group was founded with this address, which gives it its id. The test listens elsewhere. */
    private static final String FOUNDER = "127.7.1.43:17001";
    /** Where the recorded jobs put their outputs, within the build's own folder. */
    private static final Path OUT = Path.of("target/recorded-jobs/out");
    private static final Sums SUMS = new Sums(10, 20, 1, List.of("line 3"), Counters.of(Map.of("seen", 5L)));

    private final int port = FreePorts.neighbours(3);
    private final String link = "127.0.0.1:" + (port + 2);

    @Parameter
    private String commit;
    @TempDir
    private Path dir;
    private RemoteCoordination remote;

    @Test
    void aJobInItsMidstIsBroughtToItsEnd() throws IOException {
        try (InputStream archive = RecordedCoordinatorTest.class.getResourceAsStream("/" + commit + "/coordinator")) {
            DirectoryArchive.unpack(archive, dir);
        }
        final List<String> log = new ArrayList<>();
        LogDump.dump(dir.resolve("c0"), line -> log.add(line.replace(dir.resolve("c0") + "/", "")));
        assertEquals(Files.readAllLines(dir.resolve("c0.dump")), log);

        Files.createDirectories(OUT);
        try (CoordinatorNode node = start(); RemoteCoordination connected = connect()) {
            remote = connected;
            assertEquals(node.address(), link);
            assertJobs(Ended.RUNNING, 1, 1, 0);
            mapsGoOn();
            reduce(0);
            reduce(1);
            Poll.await("the job ends", () -> seen().getLast().ended() != Ended.RUNNING);
            assertJobs(Ended.DONE, 3, 0, 2);
            assertEquals("of 0", Files.readString(OUT.resolve("mr-out-0")));
            assertEquals("of 1", Files.readString(OUT.resolve("mr-out-1")));
        }
        try (CoordinatorNode node = start(); RemoteCoordination connected = connect()) {
            remote = connected;
            assertEquals(node.address(), link);
            assertJobs(Ended.DONE, 3, 0, 2);
        }
    }

    /** The worker that was given map 1 asks again, and reports it; then it does map 2. */
    private void mapsGoOn() {
        final Claimant second = new Claimant(7, 1);
        assertMap(1, ask(new Request.Claim(second, 1)));
        assertEquals(Answer.Heard.ACCEPTED, ask(mapDone(1)));
        assertMap(2, ask(new Request.Claim(second, 2)));
        assertEquals(Answer.Heard.ACCEPTED, ask(mapDone(2)));
    }

    private static void assertMap(int map, Answer answer) {
        final Answer.RunMap given = assertInstanceOf(Answer.RunMap.class, answer);
        assertEquals(new AttemptId(HALF, TaskKind.MAP, map, 1), given.attempt());
        assertEquals(new Split("/in/" + map, 0, 100 + map), given.split());
        assertEquals("recorded", given.spec().decode().name());
        assertEquals(List.of("/in/*"), given.spec().decode().inputs());
        assertEquals(OUT.toString(), given.spec().decode().outDir());
    }

    private static Request.MapDone mapDone(int map) {
        return new Request.MapDone(new AttemptId(HALF, TaskKind.MAP, map, 1), runs(), SUMS);
    }

    private static List<Run> runs() {
        return List.of(new Run(1, 100, 0xC0C0), new Run(1, 101, 0xC0C1));
    }

    private void reduce(int reduce) throws IOException {
        final Answer.RunReduce given =
            assertInstanceOf(Answer.RunReduce.class, ask(new Request.Claim(new Claimant(7, 2), 1 + reduce)));
        final AttemptId attempt = new AttemptId(HALF, TaskKind.REDUCE, reduce, 1);
        assertEquals(attempt, given.attempt());
        final Run run = runs().get(reduce);
        assertEquals(List.of(run, run, run), given.runs(), "that of map 0 was reported to the former version");
        final String name = "mr-out-" + reduce;
        Files.writeString(OUT.resolve("." + name), "of " + reduce);
        assertEquals(Answer.Heard.ACCEPTED,
            ask(new Request.ReduceDone(attempt, List.of(new OutputFile(name, "." + name, 4)), SUMS)));
    }

    private void assertJobs(Ended ended, int maps, int running, int reduces) {
        final List<JobStatus> jobs = seen();
        assertEquals(List.of(DONE, HALF), jobs.stream().map(JobStatus::job).toList());
        assertEquals(Ended.DONE, jobs.getFirst().ended());
        assertEquals(Map.of("seen", 10L), jobs.getFirst().counters().values());
        final JobStatus half = jobs.getLast();
        assertEquals(ended, half.ended());
        assertEquals("recorded", half.name());
        assertEquals(3, half.map().tasks());
        assertEquals(maps, half.map().done());
        assertEquals(running, half.map().running());
        assertEquals(201L * maps, half.map().bytes());
        assertEquals(10L * maps, half.map().recordsIn());
        assertEquals(2, half.reduce().tasks());
        assertEquals(reduces, half.reduce().done());
    }

    private List<JobStatus> seen() {
        return assertInstanceOf(Answer.Seen.class, ask(new Request.Look(0))).jobs();
    }

    private Answer ask(Request request) {
        return remote.ask(request).join();
    }

    private CoordinatorNode start() {
        final CoordinatorNode.Start elsewhere = new CoordinatorNode.Start(Optional.of("127.0.0.1:" + port), false,
            false, OptionalLong.empty(), Optional.empty(), AeronConfig.DEFAULT_MTU, true, Optional.empty());
        return CoordinatorNode.start(new CoordinatorNode.Options(0, new TreeMap<>(Map.of(0, FOUNDER)), link,
            dir.resolve("c0"), false, false, Poll.NEVER, Optional.empty(), elsewhere));
    }

    private RemoteCoordination connect() {
        return RemoteCoordination.open(List.of(link), Poll.PATIENCE);
    }
}
