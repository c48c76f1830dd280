import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.testkit.DirectoryArchive;

/** Defines and packs the word count of {@link HalfJobRecorder} and {@link PlannedJobRecorder}. */
final class HalfJob {
    static final Path DIR = Path.of("target/recorded-half-job");
    static final long JOB = 0xB0B;

    static JobSpec spec(String input) {
        final JobSpec wc = new WordCount().define(Map.of()).input(input).spec();
        return new JobSpec(wc.name(), wc.classes(), wc.jars(), wc.format(), List.of(input), 2,
            DIR + "/out", DIR + "/work", 1 << 20, 5, false, false, 0, 1, wc.taskTimeoutMs(), false, wc.options());
    }

    static void pack(List<Split> splits, EncodedSpec spec, MapResult first, Path file) throws IOException {
        final List<Request> commands = List.of(
            new Request.Submit(JOB, 2, 1, new JobFlags(false, false), splits, spec),
            new Request.Claim(new Request.Claimant(7, 0), 1),
            new Request.MapDone(new AttemptId(JOB, TaskKind.MAP, 0, 1), first.runs(), first.sums()));
        for (int i = 0; i < commands.size(); i++) {
            Files.write(DIR.resolve("command-" + i), RequestCodec.encode(commands.get(i)));
        }
        try (OutputStream archive = Files.newOutputStream(file)) {
            DirectoryArchive.pack(DIR, archive);
        }
    }
}
