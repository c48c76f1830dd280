package io.balsa.mapreduce.streaming;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.aeron.ClusterKey;
import io.balsa.mapreduce.JobCode;
import io.balsa.mapreduce.JobSpec;
import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.TaskControl;

/** Runs the commands of one attempt of a task. Closing it ends their processes. For the task's thread. */
public final class Commands implements AutoCloseable {
    /** The JDK would pass a question mark to the shell for each character outside this. */
    private static final Charset SYSTEM =
        Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());

    private final JobSpec spec;
    private final long jobId;
    private final boolean map;
    private final int task;
    private final TaskControl control;
    private final List<Command> running = new ArrayList<>();
    /** Null until a command starts. */
    private Warden warden;

    private Commands(JobSpec spec, long jobId, boolean map, int task, TaskControl control) {
        this.spec = spec;
        this.jobId = jobId;
        this.map = map;
        this.task = task;
        this.control = control;
    }

    public static Commands ofMap(JobSpec spec, long jobId, int map, TaskControl control) {
        return new Commands(spec, jobId, true, map, control);
    }

    public static Commands ofReduce(JobSpec spec, long jobId, int reduce, TaskControl control) {
        return new Commands(spec, jobId, false, reduce, control);
    }

    /** Returns the job's code with its commands, if it has any, as mapper and reducer. */
    public JobCode addTo(JobCode code) {
        return code.withCommands(() -> new CommandMapper(this, spec),
            () -> new CommandReducer(this, spec.reducerCommand().orElseThrow()));
    }

    /** Names the task and a command for messages. */
    String name(String role, String command) {
        return (map ? "map " : "reduce ") + task + " of job " + spec.name() + ": " + role + " '"
            + ErrorLines.shortened(command) + "'";
    }

    Command start(String name, String command, Map<String, String> variables, TaskContext context,
                  Command.Output output)
        throws IOException {
        if (!SYSTEM.newEncoder().canEncode(command)) {
            throw new IOException("a command has characters outside " + SYSTEM + "; set LC_ALL=C.UTF-8 for the worker");
        }
        if (warden == null) {
            warden = new Warden(JobFiles.workDir(spec, jobId));
            for (final Map.Entry<String, String> file : spec.files().entrySet()) {
                Files.createSymbolicLink(warden.folder().resolve(file.getKey()), Path.of(file.getValue()).toRealPath());
            }
        }
        final ProcessBuilder shell = Warden.command(command);
        describeTask(shell.environment());
        shell.environment().putAll(variables);
        final Command started = new Command(name, shell, warden, context, control, spec.taskTimeoutMs(), output);
        running.add(started);
        return started;
    }

    /** Makes the task's folder for large temporary files, in the job's folder. A command must have been started. */
    Path spills() throws IOException {
        JobFiles.makeWorkDir(spec, jobId);
        return Files.createDirectories(warden.spills());
    }

    /** Uses Hadoop's names, and its rule for the job's settings: an underscore for all but letters and digits. */
    private void describeTask(Map<String, String> environment) {
        environment.remove(ClusterKey.VARIABLE);
        environment.remove(ClusterKey.FILE_VARIABLE);
        spec.options().forEach((option, value) -> {
            if (!option.startsWith("mr.")) {
                environment.put(option.replaceAll("[^A-Za-z0-9]", "_"), value);
            }
        });
        environment.put("PATH",
            environment.getOrDefault("PATH", "/usr/bin:/bin") + File.pathSeparator + warden.folder());
        environment.put("mapreduce_job_name", spec.name());
        environment.put("mapreduce_job_reduces", Integer.toString(spec.reduces()));
        environment.put("mapreduce_task_ismap", Boolean.toString(map));
        environment.put("mapreduce_task_partition", Integer.toString(task));
    }

    /** Waits for a command's end, and takes the rest of its output. */
    void finish(Command command) {
        command.finish();
        command.release();
        running.remove(command);
    }

    @Override
    public void close() {
        if (warden != null) {
            warden.close();
        }
        running.forEach(Command::release);
    }
}
