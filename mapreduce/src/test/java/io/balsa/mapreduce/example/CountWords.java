package io.balsa.mapreduce.example;

import java.nio.file.Path;
import java.util.Map;

import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobDefinition;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.LongSum;
import io.balsa.mapreduce.MapOutput;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.SumReducer;

public final class CountWords implements JobDefinition {
    public static final class Words implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            for (String word : record.text().split(" ", -1)) {
                output.emit(word, 1L);
            }
        }
    }

    @Override
    public Job define(Map<String, String> options) {
        return Job.named("words").mapper(Words.class).combiner(LongSum.class).reducer(SumReducer.class)
            .values(LongCodec.class).reduces(4);
    }

    public static void main(String[] args) throws Exception {
        MapReduce.run(new CountWords().define(Map.of()).input(args[0]).output(Path.of(args[1])));
    }
}
