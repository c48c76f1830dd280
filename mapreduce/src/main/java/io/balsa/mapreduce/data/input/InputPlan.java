package io.balsa.mapreduce.data.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.Split;

/**
 * Says which map of a job reads what. The plan depends on the job and its files alone, so every engine makes the same.
 *
 * @param spec  the job as its tasks must get it
 * @param maps  the input of each map task
 * @param files how many files the job reads
 * @param bytes their lengths, as they are stored
 */
public record InputPlan(JobSpec spec, List<MapInput> maps, int files, long bytes) {
    /** Up to this many splits each have a map: a small file may stand for much work, or a long wait. */
    private static final int MAX_UNPACKED = 1024;
    /** Small files are spread over about this many maps at least, so that all workers get some. */
    private static final int LEAST_MAPS = 64;
    /** Opening a file takes about as long as mapping this many bytes. */
    private static final long OPEN_BYTES = 4096;
    /** A task holds the names of all its files in memory. */
    private static final int MAX_FILES = 8192;

    public InputPlan {
        maps = List.copyOf(maps);
    }

    /**
     * Finds, stamps and cuts a job's input, and packs neighbouring small files into one map.
     *
     * @param jobFolder where inputs are kept that can be read only once, such as pipes; the caller removes it
     * @throws InvalidJobException if an input is not there or cannot be read, or there is none at all
     */
    public static InputPlan of(JobSpec spec, Path jobFolder, InputFiles files) {
        try {
            return make(spec, jobFolder, files);
        } catch (final OutOfMemoryError e) {
            throw new InvalidJobException("job " + spec.name() + " has more files and splits than a heap of "
                + (Runtime.getRuntime().maxMemory() >> 20) + " MiB can list; give a larger heap or a larger --split",
                e);
        }
    }

    private static InputPlan make(JobSpec given, Path jobFolder, InputFiles files) {
        final List<String> packed = new ArrayList<>();
        final List<Split> splits = Splits.of(given.withHadoopRules(""), jobFolder, files, packed::add);
        final JobSpec spec =
            packed.isEmpty() ? given
                : given.withHadoopRules("reads " + packed.getFirst() + ", which Hadoop has packed");
        final boolean packs = !spec.lab() && splits.size() > MAX_UNPACKED;
        return new InputPlan(Splits.withFolder(spec, splits).withMarksInWords(),
            packs ? pack(splits, spec.splitBytes()) : splits.stream().map(MapInput::of).toList(),
            (int) splits.stream().filter(split -> split.from() == 0).count(),
            splits.stream().mapToLong(Split::length).sum());
    }

    /** Returns the splits of all maps, in their order. */
    public List<Split> splits() {
        return maps.stream().flatMap(map -> map.splits().stream()).toList();
    }

    private static List<MapInput> pack(List<Split> splits, long splitBytes) {
        final long room = Math.min(splitBytes, splits.stream().mapToLong(InputPlan::weight).sum() / LEAST_MAPS);
        final List<MapInput> maps = new ArrayList<>();
        int first = 0;
        long used = 0;
        for (int next = 0; next < splits.size(); next++) {
            final Split split = splits.get(next);
            final boolean fits = isWholeFile(split) && isWholeFile(splits.get(first)) && used + weight(split) <= room
                && next - first < MAX_FILES;
            if (next > first && !fits) {
                maps.add(new MapInput(splits.subList(first, next)));
                first = next;
                used = 0;
            }
            used += weight(split);
        }
        maps.add(new MapInput(splits.subList(first, splits.size())));
        return maps;
    }

    private static boolean isWholeFile(Split split) {
        return split.length() == split.stamp().orElseThrow().length();
    }

    private static long weight(Split split) {
        return split.length() + OPEN_BYTES;
    }
}
