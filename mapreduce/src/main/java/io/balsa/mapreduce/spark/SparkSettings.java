package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.SmallFiles;
import org.apache.spark.SparkConf;

/** Gathers Spark's settings as spark-submit does: the caller's, then system properties, then spark-defaults.conf. */
final class SparkSettings {
    private static final String MASTER = "spark.master";
    private static final String NAME = "spark.app.name";
    private static final String JARS = "spark.jars";
    private static final String MAX_FAILURES = "spark.task.maxFailures";
    /** The default of both Spark and a job. */
    private static final int USUAL_ATTEMPTS = 4;
    /** What spark-submit calls an application that was given no name. */
    private static final String MAIN_CLASS = "io.balsa.mapreduce.cli.Main";

    private SparkSettings() {
    }

    /** @throws InvalidJobException if spark-defaults.conf exists and cannot be read */
    static SparkConf of(Map<String, String> given, Map<String, String> environment) {
        final SparkConf conf = new SparkConf();
        given.forEach(conf::set);
        // spark-submit has read the file already, or the one that --properties-file names in its place.
        if (System.getProperty("SPARK_SUBMIT") == null) {
            Optional.ofNullable(environment.get("SPARK_CONF_DIR")).map(Path::of)
                .or(() -> Optional.ofNullable(environment.get("SPARK_HOME")).map(home -> Path.of(home, "conf")))
                .map(folder -> folder.resolve("spark-defaults.conf")).filter(Files::exists)
                .ifPresent(file -> addDefaults(file, conf));
        }
        return conf;
    }

    private static void addDefaults(Path file, SparkConf conf) {
        final Properties defaults = new Properties();
        try {
            defaults.load(new StringReader(SmallFiles.read(file)));
            for (final String name : defaults.stringPropertyNames()) {
                if (name.startsWith("spark.")) {
                    SmallFiles.requireDecoded(defaults.getProperty(name), name);
                    conf.setIfMissing(name, defaults.getProperty(name).strip());
                }
            }
        } catch (final IOException | IllegalArgumentException e) {
            throw new InvalidJobException(file + " cannot be read: " + Causes.of(e)
                + "; correct it, or set SPARK_CONF_DIR", e);
        }
    }

    /** Returns the settings of {@link #of} with those that the job needs. */
    static SparkConf forJob(JobSpec spec, Map<String, String> given, Map<String, String> environment) {
        final SparkConf conf = of(given, environment);
        if (conf.get(NAME, MAIN_CLASS).equals(MAIN_CLASS)) {
            conf.set(NAME, "balsa " + spec.name());
        }
        if (spec.maxAttempts() != USUAL_ATTEMPTS && !given.containsKey(MAX_FAILURES)) {
            conf.set(MAX_FAILURES, Integer.toString(spec.maxAttempts()));
        }
        conf.setIfMissing(MASTER, ExecutorMemory.localMaster(Capacity.ofThisProcess()));
        conf.setIfMissing("spark.ui.enabled", "false");
        conf.setIfMissing("spark.ui.showConsoleProgress", Boolean.toString(Boolean.getBoolean("mr.terminal")));
        // All that is shuffled is bytes: Java's own form of them is twice as long, and slow. Pairs may be as long as a
        // task's memory allows, and are refused there.
        conf.setIfMissing("spark.serializer", "org.apache.spark.serializer.KryoSerializer");
        conf.setIfMissing("spark.kryoserializer.buffer.max", "1g");
        final String master = conf.get(MASTER);
        if (master.startsWith("local")) {
            conf.setIfMissing("spark.driver.host", "127.0.0.1");
            conf.setIfMissing("spark.driver.bindAddress", "127.0.0.1");
        }
        if (!master.equals("local") && !master.startsWith("local[")) {
            ownJar().ifPresent(jar -> conf.set(JARS, withJar(conf.get(JARS, ""), jar)));
        }
        return conf;
    }

    /** Appends a jar to a list, unless it is there: spark-submit adds it too, and Spark tells jars by their names. */
    static String withJar(String jars, String jar) {
        final String name = jar.substring(jar.lastIndexOf('/'));
        if (Stream.of(jars.split(",")).anyMatch(other -> ("/" + other.strip()).endsWith(name))) {
            return jars;
        }
        return jars.isBlank() ? jar : jars + "," + jar;
    }

    /** Executors in other processes get this program from the driver. */
    private static Optional<String> ownJar() {
        final CodeSource source = SparkSettings.class.getProtectionDomain().getCodeSource();
        return Optional.ofNullable(source).map(CodeSource::getLocation).map(URL::toString)
            .filter(location -> location.endsWith(".jar"));
    }
}
