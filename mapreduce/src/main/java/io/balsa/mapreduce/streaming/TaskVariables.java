package io.balsa.mapreduce.streaming;

import java.io.File;
import java.net.URL;
import java.security.CodeSource;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.task.Split;

/** Makes the environment of an attempt's commands, with Hadoop's names. For the task's thread. */
final class TaskVariables {
    /** Where the launcher keeps the LC_ALL that it has replaced; empty if there was none. */
    private static final String CALLERS_LOCALE = "BALSA_CALLER_LC_ALL";
    private static final Optional<String> JAR =
        Optional.ofNullable(TaskVariables.class.getProtectionDomain().getCodeSource()).map(CodeSource::getLocation)
            .map(URL::getPath);

    private final JobSpec spec;
    private final long jobId;
    private final boolean map;
    private final int task;
    private final int attempt;
    /** The number of the job's maps, or 0 if it is unknown. */
    private final int maps;
    private final Map<String, String> ofSplit = new HashMap<>();

    TaskVariables(JobSpec spec, long jobId, boolean map, int task, int attempt, int maps) {
        this.spec = spec;
        this.jobId = jobId;
        this.map = map;
        this.task = task;
        this.attempt = attempt;
        this.maps = maps;
    }

    /** Describes a split to the commands that start from now on. */
    void beginSplit(Split split) {
        final String uri = Locations.isLocal(split.file()) ? "file:" + split.file() : split.file();
        put(ofSplit, uri, "mapreduce_map_input_file", "map_input_file");
        put(ofSplit, split.from(), "mapreduce_map_input_start", "map_input_start");
        put(ofSplit, split.length(), "mapreduce_map_input_length", "map_input_length");
    }

    /**
     * Turns this process's environment into a command's. A setting gets _ for all but letters and digits.
     *
     * @param own the variables that the job sets by their exact names
     */
    void addTo(Map<String, String> environment, TaskFolders folders, Map<String, String> own) {
        environment.remove(ClusterKey.VARIABLE);
        environment.remove(ClusterKey.FILE_VARIABLE);
        final String locale = environment.remove(CALLERS_LOCALE);
        if (locale != null && spec.followsHadoop()) {
            environment.compute("LC_ALL", (name, launchers) -> locale.isEmpty() ? null : locale);
        }
        spec.options().forEach((option, value) -> {
            if (!option.startsWith("mr.")) {
                environment.put(option.replaceAll("[^A-Za-z0-9]", "_"), value);
            }
        });
        put(environment, spec.name(), "mapreduce_job_name");
        put(environment, spec.reduces(), "mapreduce_job_reduces");
        put(environment, map, "mapreduce_task_ismap");
        put(environment, task, "mapreduce_task_partition");
        if (spec.followsHadoop()) {
            addHadoops(environment, folders);
        }
        environment.putAll(own);
        put(environment, environment.getOrDefault("PATH", "/usr/bin:/bin") + File.pathSeparator + folders.working(),
            "PATH");
    }

    /** The ids have Hadoop's form, since scripts take them apart. The last name of each is that of Hadoop 1. */
    private void addHadoops(Map<String, String> environment, TaskFolders folders) {
        final String ofJob = Long.toUnsignedString(jobId) + "_0001";
        final String ofTask = String.format(Locale.ROOT, "%s_%s_%06d", ofJob, map ? "m" : "r", task);
        put(environment, "job_" + ofJob, "mapreduce_job_id", "mapred_job_id");
        put(environment, "task_" + ofTask, "mapreduce_task_id", "mapred_tip_id");
        put(environment, "attempt_" + ofTask + "_" + attempt, "mapreduce_task_attempt_id", "mapred_task_id");
        put(environment, spec.name(), "mapred_job_name");
        put(environment, spec.reduces(), "mapred_reduce_tasks");
        if (maps > 0) {
            put(environment, maps, "mapreduce_job_maps", "mapred_map_tasks");
        }
        put(environment, map, "mapreduce_task_is_map", "mapred_task_is_map");
        put(environment, task, "mapred_task_partition");
        JAR.ifPresent(jar -> put(environment, jar, "mapreduce_job_jar", "mapred_jar"));
        put(environment, folders.output(), "mapreduce_task_output_dir", "mapred_work_output_dir");
        put(environment, folders.temporary(), "TMPDIR", "mapreduce_job_local_dir", "job_local_dir");
        environment.putAll(ofSplit);
    }

    private static void put(Map<String, String> environment, Object value, String... names) {
        for (final String name : names) {
            environment.put(name, value.toString());
        }
    }
}
