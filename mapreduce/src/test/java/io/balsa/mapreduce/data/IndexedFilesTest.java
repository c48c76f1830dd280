package io.balsa.mapreduce.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.data.segment.DamagedRunException;
import io.balsa.mapreduce.data.segment.SegmentIndex;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.FileStamp;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.worker.LocalRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** The files of level 3: a job's plan, and the one output of each map. */
final class IndexedFilesTest {
    private static final MapInput INPUT =
        MapInput.of(new Split("/a", 0, 7, Optional.of(new FileStamp(7, 8, 9, 10, 11, 12))));

    @TempDir
    private Path dir;

    private Job job() throws IOException {
        Files.writeString(dir.resolve("a.txt"), "a b c d\n");
        Files.writeString(dir.resolve("b.txt"), "a b c d\n");
        Files.writeString(dir.resolve("c.txt"), "");
        return new WordCount().define(Map.of()).input(dir + "/*.txt").reduces(2).output(dir.resolve("out"));
    }

    /** Runs a job, and shows its folder to {@code atFirstReduce}. */
    private JobStatus run(Job job, ThrowingConsumer<Path> atFirstReduce) throws InterruptedException {
        final Tasks tasks = new Tasks();
        final AtomicBoolean first = new AtomicBoolean(true);
        return LocalRun.run(job.spec(), new TaskRunner() {
            @Override
            public MapResult runMap(MapTask task, TaskControl control) throws TaskException {
                return tasks.runMap(task, control);
            }

            @Override
            public ReduceResult runReduce(ReduceTask task, TaskControl control) throws TaskException {
                if (first.getAndSet(false)) {
                    assertDoesNotThrow(() -> atFirstReduce.accept(JobFiles.workDir(task.spec(), task.jobId())));
                }
                return tasks.runReduce(task, control);
            }
        }, TaskThreads.platform(1), status -> {}).status();
    }

    private List<String> filesAtFirstReduce(Job job) throws InterruptedException {
        final ConcurrentSkipListSet<String> names = new ConcurrentSkipListSet<>();
        run(job, folder -> names.addAll(Texts.contents(folder).keySet()));
        return names.stream().filter(name -> !name.startsWith("plan-")).toList();
    }

    @Test
    void aMapLeavesOneFileAndTheLabKeepsItsNames() throws Exception {
        assertEquals(List.of("map-0.1", "map-1.1"), filesAtFirstReduce(job()));
        assertEquals(List.of("mr-0-0.1", "mr-0-1.1", "mr-1-0.1", "mr-1-1.1"), filesAtFirstReduce(job().lab()));
    }

    @Test
    void aMapWhoseFileIsMissingOrCutOffRunsAgain() throws Exception {
        final JobStatus end = run(job(), folder -> {
            Files.delete(folder.resolve("map-0.1"));
            final byte[] bytes = Files.readAllBytes(folder.resolve("map-1.1"));
            Files.write(folder.resolve("map-1.1"), Arrays.copyOf(bytes, bytes.length - 1));
        });
        assertEquals(2, end.losses());
        assertEquals(Map.of("mr-out-0", "a 2\nc 2\n", "mr-out-1", "b 2\nd 2\n"), Texts.contents(dir.resolve("out")));
    }

    @Test
    void aJobWhosePlanIsLostFailsAndSaysSo() throws Exception {
        final JobStatus end = run(job().maxAttempts(1), folder -> {
            for (final Path file : Texts.allFiles(folder.getParent())) {
                Files.delete(file);
            }
        });
        assertTrue(end.message().contains("the list of its inputs is lost"), end::message);
    }

    @Test
    void aPlanKeepsItsFormatAndEveryDamagedByteIsNoticed() throws Exception {
        final JobSpec spec = job().spec();
        final StoredPlan plan = StoredPlan.write(new InputPlan(spec, List.of(INPUT), 1, 7), 1, true);
        final Path folder = JobFiles.submittedDir(spec, 1);
        final Path file = folder.resolve(JobFiles.plan(plan.checksum()));
        final byte[] bytes = Files.readAllBytes(file);
        assertEquals("0000000100022f6100000000000000000000000000000007010000000000000007000000000000000800000000"
            + "00000009000000000000000a0000000b0000000c000000000000000000000000000000419adfafc676e89d0a",
            HexFormat.of().formatHex(bytes));
        assertEquals("64000000010000000000000041b73e69cf01000000010000000000000007",
            HexFormat.of().formatHex(EncodedSpec.of(spec, plan).bytes(), 0, 30));
        assertEquals(INPUT, plan.read(folder, 0));
        assertThrows(DamagedRunException.class, () -> SegmentIndex.find(file, plan.length(), plan.checksum() + 1, 0));
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= 1;
            Files.write(file, bytes);
            assertThrows(IOException.class, () -> plan.read(folder, 0));
            bytes[at] ^= 1;
        }
    }
}
