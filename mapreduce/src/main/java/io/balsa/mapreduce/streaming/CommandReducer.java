package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.util.Map;

import io.balsa.mapreduce.ByteGroup;
import io.balsa.mapreduce.ByteReducer;
import io.balsa.mapreduce.ReduceOutput;
import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.internal.JobSpec;

/**
 * Writes each pair to the reducer's command, and copies the command's stdout to the output. The command starts with the
 * first key, since Hadoop drops the output of a reducer without input.
 */
final class CommandReducer implements ByteReducer, Command.Output {
    private final Commands commands;
    private final JobSpec spec;
    private final LineProtocol protocol;
    private TaskContext context;
    private Command reducer;
    private ReduceOutput output;
    private boolean withinLine;

    CommandReducer(Commands commands, JobSpec spec) {
        this.commands = commands;
        this.spec = spec;
        protocol = new LineProtocol(spec);
    }

    @Override
    public void open(TaskContext task) throws IOException {
        context = task;
        if (!spec.followsHadoop()) {
            start();
        }
    }

    private void start() throws IOException {
        final String command = spec.reducerCommand().orElseThrow();
        final String name = commands.name("reducer", command);
        reducer = commands.start(name, command, Map.of(), context, protocol.fromReducer(name, this));
    }

    @Override
    public void reduce(ByteGroup group, ReduceOutput lines) throws IOException {
        output = lines;
        if (reducer == null) {
            start();
        }
        while (group.next()) {
            protocol.toReducer(group, reducer);
        }
    }

    @Override
    public void close(ReduceOutput lines) {
        output = lines;
        if (reducer != null) {
            commands.finish(reducer);
        }
    }

    @Override
    public void take(byte[] bytes) {
        output.raw(bytes, 0, bytes.length);
        withinLine = bytes[bytes.length - 1] != '\n';
    }

    @Override
    public void end() {
        if (withinLine) {
            output.text("");
        }
    }
}
