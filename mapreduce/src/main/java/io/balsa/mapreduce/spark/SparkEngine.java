package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.internal.Engine;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.raft.shared.Causes;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Spark, started for one job. Settings are Spark's own, {@code spark.master} among them. */
public final class SparkEngine implements Engine {
    /** Matches Spark 4 from 4.2 on, which is the first to run on Java 25. */
    private static final String WANTED = "4\\.(?![01]\\.).*";
    private static final String REMEDY = "; set SPARK_HOME to Spark 4.2 or newer, whose jars are in its folder jars"
        + (Boolean.getBoolean("mr.checkout")
            ? ", or fetch them with 'mvn -q -Pspark -pl mapreduce -am package -Dmaven.test.skip'" : "");
    /** Spark keeps 300 MiB for itself and refuses to start with less than one and a half of that. */
    private static final long LEAST_HEAP = 450L << 20;

    @Override
    public String name() {
        return "spark";
    }

    @Override
    public Optional<String> missing() {
        try {
            new SparkConf(false).get("spark.master", "");
            return Optional.empty();
        } catch (final NoClassDefFoundError e) {
            return Optional.of("Spark is not on the class path, or not all of it: there is no " + e.getMessage()
                + REMEDY);
        }
    }

    @Override
    public void fetch(String uri, Path copy, Map<String, String> settings) {
        try {
            new Storage(RemoteFiles.source().of(SparkSettings.of(settings, System.getenv()))).fetch(uri, copy);
        } catch (final IOException e) {
            throw new InvalidJobException(Causes.of(e), e);
        }
    }

    @Override
    public JobResult run(JobSpec spec, Map<String, String> settings) throws JobFailedException, InterruptedException {
        SparkMapReduce.refuseWhatItDoesNotDo(spec);
        if (Runtime.getRuntime().maxMemory() < LEAST_HEAP) {
            throw new InvalidJobException("Spark does not start with a heap of less than " + (LEAST_HEAP >> 20)
                + " MiB; give --memory 512m or more");
        }
        final String version = org.apache.spark.package$.MODULE$.SPARK_VERSION();
        if (!version.matches(WANTED)) {
            throw new InvalidJobException("this is Spark " + version + "; set SPARK_HOME to a Spark 4, from 4.2 on");
        }
        try (JavaSparkContext context = start(spec, settings)) {
            return SparkMapReduce.run(spec, context);
        }
    }

    private static JavaSparkContext start(JobSpec spec, Map<String, String> settings) throws JobFailedException {
        final SparkConf conf = SparkSettings.forJob(spec, settings, System.getenv());
        try {
            return new JavaSparkContext(conf);
        } catch (final NoClassDefFoundError e) {
            throw new JobFailedException("not all of Spark is on the class path, there is no " + e.getMessage()
                + REMEDY, e);
        } catch (final Exception e) { // Scala throws checked exceptions that it does not declare
            throw new JobFailedException("Spark cannot be started: " + SparkRun.reason(e), e);
        }
    }
}
