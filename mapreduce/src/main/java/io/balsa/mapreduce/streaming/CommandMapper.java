package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.util.Map;

import io.balsa.mapreduce.ByteMapper;
import io.balsa.mapreduce.ByteOutput;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.task.Split;

/**
 * Writes records to the mapper's command and emits its lines by the {@link LineProtocol}. With a combiner, the lines
 * of each file, or split of one, pass through a {@link CommandCombiner} of their own first.
 */
final class CommandMapper implements ByteMapper {
    private final Commands commands;
    private final JobSpec spec;
    private final LineProtocol protocol;
    private final boolean combines;
    private ByteOutput output;
    private Split split;
    private Command mapper;
    private CommandCombiner combiner;

    CommandMapper(Commands commands, JobSpec spec) {
        this.commands = commands;
        this.spec = spec;
        protocol = new LineProtocol(spec);
        combines = spec.combinerCommand().isPresent() && spec.reduces() > 0;
    }

    /** Each split of a map has a mapper of its own. */
    @Override
    public void open(TaskContext context) {
        split = commands.beginSplit();
    }

    @Override
    public void map(InputRecord record, ByteOutput pairs) throws IOException {
        output = pairs;
        if (mapper == null) {
            begin();
        }
        final int end = record.offset() + record.length();
        mapper.write(record.array(), record.offset(), record.length());
        if (protocol.lacksTab(record.array(), record.offset(), end)) {
            mapper.write('\t');
        }
        if (spec.format() == InputFormat.LINES || record.length() > 0 && record.array()[end - 1] != '\n') {
            mapper.write('\n');
        }
    }

    private void begin() throws IOException {
        if (combines) {
            combiner = new CommandCombiner(commands, spec, protocol, output);
        }
        final String file = split.file();
        final String uri = Locations.isLocal(file) ? "file:" + file : file;
        final String command = spec.mapperCommand().orElseThrow();
        final String name = commands.name(file + ": mapper", command);
        mapper = commands.start(name, command, Map.of("mapreduce_map_input_file", uri, "map_input_file", uri), output,
            protocol.lines(name, this::mapped));
    }

    private void mapped(byte[] line, int from, int to) {
        if (combines) {
            combiner.add(line, from, to);
        } else {
            protocol.emitMapped(line, from, to, output);
        }
    }

    @Override
    public void close(ByteOutput pairs) throws IOException {
        output = pairs;
        if (mapper == null && split.from() == 0 && spec.followsHadoop()) {
            begin(); // a command may write something for an empty file, as wc does
        }
        if (mapper != null) {
            commands.finish(mapper);
        }
        if (combiner != null) {
            combiner.finish();
        }
    }
}
