package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.util.Map;

import io.balsa.mapreduce.ByteGroup;
import io.balsa.mapreduce.ByteReducer;
import io.balsa.mapreduce.ReduceOutput;
import io.balsa.mapreduce.TaskContext;

/** Writes each pair to the reducer's command as key, tab and value, and copies the command's stdout to the output. */
final class CommandReducer implements ByteReducer, Command.Output {
    private final Commands commands;
    private final String command;
    private Command reducer;
    private ReduceOutput output;
    private boolean withinLine;

    CommandReducer(Commands commands, String command) {
        this.commands = commands;
        this.command = command;
    }

    @Override
    public void open(TaskContext context) throws IOException {
        reducer = commands.start(commands.name("reducer", command), command, Map.of(), context, this);
    }

    @Override
    public void reduce(ByteGroup group, ReduceOutput lines) {
        output = lines;
        while (group.next()) {
            reducer.write(group.keyArray(), group.keyOffset(), group.keyLength());
            reducer.write('\t');
            reducer.write(group.valueArray(), group.valueOffset(), group.valueLength());
            reducer.write('\n');
        }
    }

    @Override
    public void close(ReduceOutput lines) {
        output = lines;
        commands.finish(reducer);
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
