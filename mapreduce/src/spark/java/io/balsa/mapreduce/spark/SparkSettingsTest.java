package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.cli.Samples;
import io.balsa.mapreduce.internal.JobSpec;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which setting wins, and what follows from those of an executor. */
final class SparkSettingsTest {
    private static final long MIB = 1 << 20;

    @TempDir
    private Path home;

    private static Job job() {
        return Samples.named("wc").orElseThrow().define(Map.of()).input("in");
    }

    @Test
    void anOptionWinsOverTheFileAndTheFileOverTheProgramsDefaults() throws Exception {
        Files.writeString(Files.createDirectory(home.resolve("conf")).resolve("spark-defaults.conf"), """
            # a comment
            spark.master   local[3]\s
            spark.app.name=nightly
            spark.ui.enabled true
            spark.task.maxFailures 9
            other.setting 1
            """);
        final Map<String, String> environment = Map.of("SPARK_HOME", home.toString());
        final SparkConf conf = SparkSettings.forJob(job().spec(), Map.of("spark.app.name", "mine"), environment);
        assertEquals("local[3]", conf.get("spark.master"));
        assertEquals("mine", conf.get("spark.app.name"));
        assertEquals("true", conf.get("spark.ui.enabled"));
        assertEquals("9", conf.get("spark.task.maxFailures"));
        assertFalse(conf.contains("other.setting"));
        assertEquals("2",
            SparkSettings.forJob(job().maxAttempts(2).spec(), Map.of(), environment).get("spark.task.maxFailures"));
        assertFalse(SparkSettings.of(Map.of(), Map.of("SPARK_HOME", home.toString(), "SPARK_CONF_DIR", home + "/other"))
            .contains("spark.master"));
    }

    @Test
    void theProgramsJarJoinsThoseOfTheUserOnce() {
        assertEquals("file:/lib/mr.jar", SparkSettings.withJar("", "file:/lib/mr.jar"));
        assertEquals("a.jar,my-mr.jar,file:/lib/mr.jar", SparkSettings.withJar("a.jar,my-mr.jar", "file:/lib/mr.jar"));
        assertEquals("a.jar,hdfs:///mr.jar", SparkSettings.withJar("a.jar,hdfs:///mr.jar", "file:/lib/mr.jar"));
    }

    @Test
    void tasksShareWhatSparkLeavesOfTheExecutorsHeap() {
        final long heap = 1300 * MIB;
        final SparkConf standalone = new SparkConf(false).setMaster("spark://127.0.0.1:7077");
        assertMib(300, ExecutorMemory.ofTask(new SparkConf(false).setMaster("local"), 1, heap, 8, ""));
        assertMib(100, ExecutorMemory.ofTask(new SparkConf(false).setMaster("local[3,4]"), 1, heap, 8, ""));
        assertMib(50, ExecutorMemory.ofTask(new SparkConf(false).setMaster("local[*]"), 1, heap, 6, ""));
        assertMib(30, ExecutorMemory.ofTask(standalone, 1, heap, 2, "Backend --cores 10 --app-id a"));
        assertMib(60, ExecutorMemory.ofTask(standalone, 2, heap, 2, "Backend --cores 10 --app-id a"));
        assertEquals(JobSpec.MAX_TASK_MEMORY, ExecutorMemory.ofTask(standalone, 1, 100 * heap, 2, ""));
        standalone.set("spark.executor.cores", "5").set("spark.memory.fraction", "0.8");
        assertMib(30, ExecutorMemory.ofTask(standalone, 1, heap, 2, ""));
    }

    private static void assertMib(long expected, long bytes) {
        assertEquals(expected, (bytes + MIB / 2) / MIB);
    }
}
