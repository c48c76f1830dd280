import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.JobSpec;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.testkit.DirectoryArchive;

/**
 * Packs a word count whose first map has run, with the version on the class path: its input, that map's runs, and the
 * commands of its log. All paths are relative. The argument names the archive.
 */
final class HalfJobRecorder {
    private static final Path DIR = Path.of("target/recorded-half-job");
    private static final long JOB = 0xB0B;

    public static void main(String[] arguments) throws Exception {
        final String input = Files.writeString(Files.createDirectories(DIR).resolve("in"), "a b c\nc d\nd a\n")
            .toString();
        final JobSpec wc = new WordCount().define(Map.of()).input(input).spec();
        final JobSpec spec = new JobSpec(wc.name(), wc.classes(), wc.jars(), wc.format(), List.of(input), 2,
            DIR + "/out", DIR + "/work", 1 << 20, 5, false, false, 0, 1, wc.taskTimeoutMs(), false, wc.options());
        final List<Split> splits = List.of(new Split(input, 0, 5), new Split(input, 5, 10), new Split(input, 10, 14));
        final MapResult first = new Tasks().runMap(new MapTask(JOB, 0, 1, splits.get(0), spec), TaskControl.ALONE);
        final List<Request> commands = List.of(
            new Request.Submit(JOB, 2, 1, new JobFlags(false, false), splits, EncodedSpec.of(spec)),
            new Request.Claim(new Request.Claimant(7, 0), 1),
            new Request.MapDone(new AttemptId(JOB, TaskKind.MAP, 0, 1), first.runs(), first.sums()));
        for (int i = 0; i < commands.size(); i++) {
            Files.write(DIR.resolve("command-" + i), RequestCodec.encode(commands.get(i)));
        }
        try (OutputStream archive = Files.newOutputStream(Path.of(arguments[0]))) {
            DirectoryArchive.pack(DIR, archive);
        }
    }
}
