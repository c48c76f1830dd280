import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.testkit.internal.DirectoryArchive;

/** Defines and packs a job whose first map has run. */
final class HalfJob {
    static final Path DIR = Path.of("target/recorded-half-job");
    static final long JOB = 0xB0B;
    static final Request.Claimant SLOT = new Request.Claimant(7, 0);

    /** Returns the job with relative paths. */
    static JobSpec spec(Job definition, String input) {
        final JobSpec job = definition.input(input).spec();
        return new JobSpec(job.name(), job.classes(), job.jars(), job.format(), List.of(input), 2,
            DIR + "/out", DIR + "/work", 1 << 20, 5, false, false, 0, 1, job.taskTimeoutMs(), false, job.options());
    }

    static void pack(List<Split> splits, EncodedSpec spec, Request.Claim claim, MapResult first, Path file)
        throws IOException {
        final List<Request> commands = List.of(
            new Request.Submit(JOB, 2, 1, new JobFlags(false, false), splits, spec),
            claim,
            new Request.MapDone(new AttemptId(JOB, TaskKind.MAP, 0, 1), first.runs(), first.sums()));
        for (int i = 0; i < commands.size(); i++) {
            Files.write(DIR.resolve("command-" + i), RequestCodec.encode(commands.get(i)));
        }
        try (OutputStream archive = Files.newOutputStream(file)) {
            DirectoryArchive.pack(DIR, archive);
        }
    }
}
