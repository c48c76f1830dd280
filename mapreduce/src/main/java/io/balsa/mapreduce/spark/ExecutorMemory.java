package io.balsa.mapreduce.spark;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.worker.Capacity;
import org.apache.spark.SparkConf;

/** Divides what Spark leaves of an executor's heap among the tasks that run there at a time. */
final class ExecutorMemory {
    /** Spark sets this much aside, and manages {@code spark.memory.fraction} of the rest. */
    private static final long RESERVED = 300L << 20;
    /** What each of two tasks has of the least default heap, 1g, beside {@link #RESERVED}. */
    private static final long THREAD_HEAP = 305L << 20;
    private static final double MANAGED = 0.6;
    /** Of what is left, the share of the buffers; the rest is for the job's own objects. */
    private static final double BUFFERS = 0.75;
    private static final Pattern THREADS = Pattern.compile("^local\\[(\\d+)");
    private static final Pattern CORES = Pattern.compile(" --cores (\\d+)");

    private ExecutorMemory() {
    }

    /** Returns the default master, whose tasks have as much memory on any machine as on two processors. */
    static String localMaster(Capacity capacity) {
        final int threads = capacity.slotsWithin((capacity.heap() - RESERVED) / THREAD_HEAP);
        return threads == capacity.processors() ? "local[*]" : "local[" + threads + "]";
    }

    /** Returns the task memory in this process. */
    static long ofTask(SparkConf conf, int taskCores) {
        final Runtime runtime = Runtime.getRuntime();
        return ofTask(conf, taskCores, runtime.maxMemory(), runtime.availableProcessors(),
            System.getProperty("sun.java.command", ""));
    }

    /** @param commandLine of this process: a standalone worker tells the cores that it has granted only there */
    static long ofTask(SparkConf conf, int taskCores, long heap, int processors, String commandLine) {
        final String master = conf.get("spark.master", "");
        final int cores = master.equals("local") ? 1
            : master.startsWith("local[") ? number(THREADS, master).orElse(processors)
                : number(CORES, commandLine).orElseGet(() -> conf.getInt("spark.executor.cores", processors));
        final double left = (heap - RESERVED) * (1 - conf.getDouble("spark.memory.fraction", MANAGED));
        return Math.clamp((long) (BUFFERS * left / Math.max(1, cores / taskCores)), JobSpec.MIN_TASK_MEMORY,
            JobSpec.MAX_TASK_MEMORY);
    }

    private static Optional<Integer> number(Pattern pattern, String text) {
        final Matcher found = pattern.matcher(text);
        return found.find() ? Optional.of(Integer.parseInt(found.group(1))) : Optional.empty();
    }
}
