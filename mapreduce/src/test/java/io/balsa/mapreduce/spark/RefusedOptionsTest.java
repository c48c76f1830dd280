package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.samples.WordCount;
import org.junit.jupiter.api.Test;

/** What a job may ask for on Spark. */
final class RefusedOptionsTest {
    @Test
    void onlyAJobOfCommandsMayHaveATimeout() {
        final Job job = new WordCount().define(Map.of()).input("in").taskTimeout(1, TimeUnit.MINUTES);
        assertThrows(InvalidJobException.class, () -> SparkMapReduce.refuseWhatItDoesNotDo(job.spec()));
        final Job commands = Job.named("test").mapperCommand("cat").reducerCommand("cat").input("in")
            .taskTimeout(1, TimeUnit.MINUTES);
        assertDoesNotThrow(() -> SparkMapReduce.refuseWhatItDoesNotDo(commands.spec()));
    }
}
