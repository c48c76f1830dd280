package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.harness.Children;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.Texts;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.hdfs.MiniDFSCluster;

/** Runs an HDFS in this process, and a standalone Spark master and worker as processes, all on 127.0.0.1. */
final class LoopbackCluster implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    /** Keeps the start of each JVM short. */
    static final String QUICK = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static final String MASTER = "master.Master";
    private static final String WORKER = "worker.Worker";

    private final Path directory;
    private final Children daemons;
    private MiniDFSCluster hdfs;
    private String master;

    LoopbackCluster(Path directory) {
        this.directory = directory;
        daemons = new Children(directory);
    }

    void start() throws Exception {
        daemon(MASTER);
        final Configuration settings = new Configuration();
        settings.set("dfs.datanode.hostname", HOST);
        settings.setLong("dfs.namenode.fs-limits.min-block-size", 0);
        settings.setLong("dfs.blocksize", 100 << 10); // splits begin and end inside blocks
        hdfs = new MiniDFSCluster.Builder(settings, directory.resolve("hdfs").toFile()).build();
        master = awaitLine(MASTER, "Starting Spark master at (spark://\\S+)").group(1);
        daemon(WORKER, "--cores", 4, "--memory", "2g", "--work-dir", workerFolder().resolve("work"), master);
        awaitLine(WORKER, "Successfully registered");
    }

    private void daemon(String name, Object... more) throws IOException {
        daemons.start(name, Launch.of(Jvm.JAVA, "-Xmx256m").with(List.of(QUICK.split(" ")))
            .with("-Dspark.master.rest.enabled=false", "-cp", System.getenv("SPARK_HOME") + "/jars/*",
                "org.apache.spark.deploy." + name, "--host", HOST, "--port", 0, "--webui-port", 0)
            .with(more).variables(Map.of("SPARK_LOCAL_IP", HOST, "SPARK_SCALA_VERSION", "2.13", "JAVA_HOME", Jvm.HOME,
                "SPARK_LOCAL_DIRS", workerFolder().resolve("disk1") + "," + workerFolder().resolve("disk2"))));
    }

    private Matcher awaitLine(String name, String pattern) throws Exception {
        final Matcher line = Pattern.compile(pattern).matcher("");
        Poll.await(name + " says " + pattern, () -> {
            assertTrue(daemons.get(MASTER).isAlive() && daemons.get(name).isAlive(), daemons::logs);
            return line.reset(daemons.log(name)).find();
        });
        return line;
    }

    String master() {
        return master;
    }

    /** Holds all files of the worker and its executors. */
    Path workerFolder() {
        return directory.resolve("worker");
    }

    FileSystem files() throws IOException {
        return hdfs.getFileSystem();
    }

    String uri(String path) {
        return "hdfs://" + HOST + ":" + hdfs.getNameNodePort() + path;
    }

    static org.apache.hadoop.fs.Path path(String path) {
        return new org.apache.hadoop.fs.Path(path);
    }

    /** Copies a local file or folder to HDFS, and returns its URI. */
    String put(Path local, String path) throws IOException {
        for (final Path file : Texts.allFiles(local)) {
            final Path target = Path.of(path).resolve(local.relativize(file));
            files().copyFromLocalFile(path(file.toString()), path(target.toString()));
        }
        return uri(path);
    }

    /** Returns what {@link Texts#contents} does for a complete output in HDFS, with the names of folders too. */
    Map<String, String> contents(String folder) throws IOException {
        final Map<String, String> contents = new TreeMap<>();
        for (final FileStatus entry : files().listStatus(path(folder))) {
            try (InputStream in = entry.isFile() ? files().open(entry.getPath()) : InputStream.nullInputStream()) {
                contents.put(entry.getPath().getName(), new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        assertEquals("", contents.remove("_SUCCESS"), "the marker of " + folder);
        return contents;
    }

    @Override
    public void close() {
        daemons.close();
        if (hdfs != null) {
            hdfs.close();
        }
    }
}
