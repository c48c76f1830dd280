package io.balsa.mapreduce.data.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.mapreduce.ByteMapper;
import io.balsa.mapreduce.ByteOutput;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.data.input.LineNumber;
import io.balsa.mapreduce.data.input.RecordConsumer;
import io.balsa.mapreduce.data.input.SplitReader;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.data.scope.TaskScope;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.SkippedRecord;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.raft.shared.ThreadGuard;

/** Gives the records of a split to the job's mapper, and lets what it throws be the end, or leaves the record out. */
public final class Mapping {
    private final JobSpec spec;
    private final InputFiles files;
    private final SplitReader reader;
    private final TaskScope scope;
    private final List<SkippedRecord> skipped = new ArrayList<>();
    private final Map<String, String> warnings = new TreeMap<>();
    private long recordsIn;
    /** How many records the splits before the present one have skipped. */
    private int skippedBefore;

    public Mapping(JobSpec spec, InputFiles files, TaskControl control, TaskScope scope) {
        this.spec = spec;
        this.files = files;
        this.scope = scope;
        reader = new SplitReader(files, spec, control);
    }

    public List<SkippedRecord> skipped() {
        return skipped;
    }

    /** What may be wrong with the text that was read, by file: all splits of one may say the same. */
    Map<String, String> warnings() {
        return warnings;
    }

    /** How many records the mapper was given. */
    public long recordsIn() {
        return recordsIn;
    }

    /** Makes the job's mapper, one of bytes in any case. */
    public static ByteMapper mapper(JobCode code) {
        final Object mapper = code.mapper();
        return mapper instanceof Mapper<?, ?> typed
            ? TypedMapper.of(typed, code.keyCodec(), code.valueCodec()) : (ByteMapper) mapper;
    }

    /** Tells whether a result of {@link #mapper} stands for a {@link Mapper}. */
    public static boolean isTyped(ByteMapper mapper) {
        return mapper instanceof TypedMapper;
    }

    /**
     * Maps the splits in their order. Each gets a new mapper and may skip its own records, so the result is the same
     * however small files are packed.
     */
    public void run(MapInput input, JobCode code, MapSink sink) throws Exception {
        for (final Split split : input.splits()) {
            scope.step(); // empty files have no records
            skippedBefore = skipped.size();
            run(split, code, sink);
        }
    }

    private void run(Split split, JobCode code, MapSink sink) throws Exception {
        final ByteMapper mapper = mapper(code);
        mapper.open(scope);
        final RecordConsumer consumer =
            spec.maxSkipped() == 0 ? strict(mapper, sink) : lenient(mapper, sink, code.hasNumbers());
        reader.read(split, isTyped(mapper), consumer)
            .ifPresent(warning -> warnings.putIfAbsent(split.file(), warning));
        mapper.close(sink);
        sink.settle();
    }

    private RecordConsumer strict(ByteMapper mapper, MapSink sink) {
        // Keys of a typed mapper lie in bytes that nobody else sees: they need not be copied after each record.
        final boolean ownKeys = isTyped(mapper);
        return new RecordConsumer() {
            @Override
            public void accept(InputRecord record) {
                begin();
                map(mapper, record, sink);
                if (ownKeys) {
                    sink.throwIfLost();
                } else {
                    sink.settleUnlessIn(record.array());
                }
            }

            @Override
            public void buffersChange() {
                sink.settle();
            }
        };
    }

    private RecordConsumer lenient(ByteMapper mapper, MapSink sink, boolean numbers) {
        final StagedOutput staged = new StagedOutput(sink, spec.taskMemory() / 4, numbers);
        return new RecordConsumer() {
            @Override
            public void accept(InputRecord record) {
                begin();
                try {
                    map(mapper, record, staged);
                } catch (final Ending e) {
                    // Only what the mapper threw has a cause. A stop or a full heap is no fault of the record.
                    if (!(e.end().getCause() instanceof Exception thrown) || ThreadGuard.isFullHeap(thrown)
                        || !maySkip()) {
                        throw e;
                    }
                    staged.forget();
                    skipped.add(new SkippedRecord(record.file(), record.position(), Reason.of(e.end().getCause())));
                    return;
                }
                staged.commit();
            }

            @Override
            public void buffersChange() {
                // What was staged is settled by now.
            }
        };
    }

    private boolean maySkip() {
        return skipped.size() - skippedBefore < spec.maxSkipped();
    }

    private void begin() {
        recordsIn++;
        scope.step();
    }

    /** What may be skipped is not worth a second look into the file. */
    private String place(InputRecord record) {
        return spec.format() == InputFormat.WHOLE_FILES || maySkip() ? ""
            : "In the record at " + LineNumber.describe(files, record.file(), record.position(), spec) + ":\n";
    }

    private void map(ByteMapper mapper, InputRecord record, ByteOutput output) {
        try {
            mapper.map(record, output);
        } catch (final Exception | StackOverflowError | LinkageError | AssertionError e) {
            throw scope.ending(record.file() + ":" + record.position(), place(record), e);
        }
    }
}
