import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.Request;
import io.balsa.raft.spi.Levels;

/**
 * Packs a job with key fields whose first map has run. Its commands are {@code cat}. The first field of a line chooses the
 * reduce, and the second is sorted as a number, downwards. The argument names the archive.
 */
final class HadoopJobRecorder {
    private static final List<String> TEXTS = List.of("a\t9\told\nb\t1\told\na\t100\told\n", "a\t10\tnew\n",
        "b\t2\tnew\nb\t-3\tnew\n");

    public static void main(String[] arguments) throws Exception {
        final Path dir = Files.createDirectories(HalfJob.DIR);
        final List<MapInput> maps = new ArrayList<>();
        for (final String text : TEXTS) {
            final Path file = Files.writeString(dir.resolve("in-" + maps.size()), text);
            maps.add(MapInput.of(new Split(file.toString(), 0, text.length())));
        }
        final JobSpec spec = HalfJob.spec(Job.named("fields").mapperCommand("cat").reducerCommand("cat")
            .option("stream.num.map.output.key.fields", "2")
            .option("mapred.partitioner.class", "org.apache.hadoop.mapred.lib.KeyFieldBasedPartitioner")
            .option("mapreduce.partition.keypartitioner.options", "-k1,1")
            .option("mapred.output.key.comparator.class", "org.apache.hadoop.mapred.lib.KeyFieldBasedComparator")
            .option("mapreduce.partition.keycomparator.options", "-k1,1 -k2,2nr"), dir + "/in-*");
        final InputPlan input = new InputPlan(spec, maps, TEXTS.size(), String.join("", TEXTS).length());
        final StoredPlan plan = StoredPlan.write(input, HalfJob.JOB, false);
        final MapTask first = new MapTask(HalfJob.JOB, 0, 1, maps.getFirst(), spec, true);
        HalfJob.pack(List.of(), EncodedSpec.of(spec, plan), new Request.Claim(HalfJob.SLOT, 1, Levels.newest()),
            new Tasks().runMap(first, TaskControl.ALONE), Path.of(arguments[0]));
    }
}
