package io.balsa.mapreduce.data.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;

/** Reads a job's input as its map tasks do. */
final class Records {
    private final List<String> texts = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private Records() {
    }

    static Records of(JobSpec spec) throws Exception {
        return of(spec, Splits.of(spec, Path.of(spec.workDir()), InputFiles.LOCAL), InputFiles.LOCAL);
    }

    static Records of(JobSpec spec, List<Split> splits, InputFiles files) throws Exception {
        final Records records = new Records();
        final SplitReader reader = new SplitReader(files, spec, TaskControl.ALONE);
        for (final Split split : splits) {
            reader.read(split, false, new RecordConsumer() {
                @Override
                public void accept(InputRecord record) {
                    records.texts.add(record.position() + ":" + record.text());
                }

                @Override
                public void buffersChange() {
                    // Records were copied.
                }
            }).ifPresent(records.warnings::add);
        }
        return records;
    }

    /** Returns each record as {@code position:text}. */
    List<String> texts() {
        return texts;
    }

    List<String> warnings() {
        return warnings;
    }
}
