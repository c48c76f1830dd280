package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives a coordinator changed commands, snapshots and job specifications. */
@Tag("fuzz")
class CoordinatorFuzzTest {
    private static final List<Request.Command> WHOLE_JOB = List.of(Play.submit(Play.JOB, 1, 1, Play.RENEWED), claim(1),
        Play.doneBy(Play.map(0, 1), 1), claim(2), Play.doneBy(Play.reduce(0, 1), 1),
        new Request.Published(Play.JOB, ""));
    private static final List<Request> TROUBLE = List.of(
        new Request.ClaimBackup(Play.worker(2), 1, Play.JOB, TaskKind.REDUCE, 0),
        new Request.Renew(1, List.of(Play.reduce(0, 1))), new Request.TaskFailed(Play.reduce(0, 2), 2, "why"),
        new Request.RunLost(Play.reduce(0, 1), 0, 1, "gone"), claim(3), new Request.Expire(Play.map(0, 2)),
        new Request.Cancel(Play.JOB));

    private static Request.Claim claim(int number) {
        return new Request.Claim(Play.worker(1), number);
    }

    /** The coordinator's thread is never started: it would rename and remove files at the changed paths. */
    @Test
    void whatIsDecodedIsAnsweredAndLeavesAStateThatCanBeRestored() {
        Fuzzer.prepared("commands", input -> {
            final SingleReplica replica = new SingleReplica();
            final Coordinator coordinator = new Coordinator(replica, false, Coordinator.LEASE, () -> {}, () -> 1);
            final List<Request> requests =
                Pieces.split(input).stream().flatMap(CoordinatorFuzzTest::decoded).toList();
            return () -> {
                for (final Request request : requests) {
                    if (request instanceof Request.Internal own) {
                        replica.propose(own, AnswerCodec::encode);
                    } else {
                        coordinator.handle(request, AnswerCodec::encode);
                    }
                }
                coordinator.handle(new Request.Look(0), AnswerCodec::encode);
                final Jobs jobs = replica.jobs();
                assertEquals(jobs.digest(), JobsSnapshot.read(new ByteArrayInputStream(snapshotOf(jobs))).digest());
                return jobs.haveEnded();
            };
        }).allocates(128 << 10, 512).run(List.of(joined(WHOLE_JOB.stream()),
            joined(Stream.concat(WHOLE_JOB.stream().limit(4), TROUBLE.stream()))), 1_000);
    }

    private static Stream<Request> decoded(byte[] message) {
        try {
            return Stream.of(RequestCodec.decode(message));
        } catch (IllegalArgumentException dropped) {
            return Stream.empty();
        }
    }

    private static byte[] joined(Stream<? extends Request> requests) {
        return Pieces.join(requests.map(RequestCodec::encode).toList());
    }

    private static byte[] snapshotOf(Jobs jobs) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JobsSnapshot.write(jobs, bytes);
        return bytes.toByteArray();
    }

    @Test
    void aCommandEndsWithItsEntry() {
        final UnsafeBuffer entries = new UnsafeBuffer(RequestCodec.encode(claim(1)));
        assertThrows(IllegalArgumentException.class,
            () -> new JobStateMachine().apply(1, 1, entries, 0, entries.capacity() - 1));
    }

    @Test
    void aSnapshotThatIsRestoredTakesFurtherCommands() throws IOException {
        final Play play = new Play();
        final List<byte[]> samples = new ArrayList<>();
        for (final Request.Command command : WHOLE_JOB) {
            play.hears(command);
            samples.add(snapshotOf(play.machine.jobs()));
        }
        Fuzzer.of("jobs-snapshot", input -> {
            final Play restored = new Play();
            restored.machine.restore(new ByteArrayInputStream(input));
            WHOLE_JOB.forEach(restored::hears);
            return true;
        }).refusal(IOException.class).allocates(128 << 10, 256).run(samples, 2_000);
    }

    @Test
    void specifications() {
        Fuzzer.of("job-spec", input -> {
            final JobSpec spec = JobSpec.decode(input);
            assertEquals(spec, JobSpec.decode(spec.encode()));
            return true;
        }).refusal(InvalidJobException.class).allocates(512 << 10, 128) // readUTF takes room for 64 KiB on trust
            .run(List.of(Play.spec(2, true).withInputFolder("/in/").encode()), 2_000);
    }
}
