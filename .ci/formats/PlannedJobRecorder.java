import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.FileStamp;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.wire.EncodedSpec;

/**
 * Packs the word count of {@link HalfJobRecorder} as a job of level 3: with a stored plan, packed splits and an indexed
 * map output. The argument names the archive.
 */
final class PlannedJobRecorder {
    private static final List<String> TEXTS = List.of("a b\n", "c\n", "c\n", "d\n", "d a\n");

    public static void main(String[] arguments) throws Exception {
        final Path dir = Files.createDirectories(HalfJob.DIR);
        final List<Split> files = new ArrayList<>();
        for (final String text : TEXTS) {
            files.add(new Split(Files.writeString(dir.resolve("in-" + files.size()), text).toString(), 0, text.length()));
        }
        final JobSpec spec = HalfJob.spec(dir + "/in-*");
        // An unpacked file has another inode, so only the map that has run can have stamps.
        final MapInput stamped = new MapInput(files.subList(0, 2).stream().map(file ->
            new Split(file.file(), 0, file.to(), Optional.of(new FileStamp(file.to(), 11, 12, 13, 14, 15)))).toList());
        final List<MapInput> maps = List.of(stamped, new MapInput(files.subList(2, 4)), MapInput.of(files.get(4)));
        final StoredPlan plan = StoredPlan.write(new InputPlan(spec, maps, 5, 14), HalfJob.JOB, false);
        final MapTask first = new MapTask(HalfJob.JOB, 0, 1, new MapInput(files.subList(0, 2)), spec, true);
        HalfJob.pack(List.of(), EncodedSpec.of(spec, plan), new Tasks().runMap(first, TaskControl.ALONE),
            Path.of(arguments[0]));
    }
}
