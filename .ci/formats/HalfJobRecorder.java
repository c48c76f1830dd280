import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.wire.EncodedSpec;

/**
 * Packs a word count whose first map has run, with the version on the class path: its input, that map's runs, and the
 * commands of its log. All paths are relative. The argument names the archive.
 */
final class HalfJobRecorder {
    public static void main(String[] arguments) throws Exception {
        final String input = Files.writeString(Files.createDirectories(HalfJob.DIR).resolve("in"),
            "a b c\nc d\nd a\n").toString();
        final JobSpec spec = HalfJob.spec(input);
        final List<Split> splits = List.of(new Split(input, 0, 5), new Split(input, 5, 10), new Split(input, 10, 14));
        final MapResult first =
            new Tasks().runMap(new MapTask(HalfJob.JOB, 0, 1, splits.get(0), spec), TaskControl.ALONE);
        HalfJob.pack(splits, EncodedSpec.of(spec), first, Path.of(arguments[0]));
    }
}
