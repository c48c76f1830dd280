package io.balsa.mapreduce.data.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads changed input files as map tasks do. */
@Tag("fuzz")
class InputFuzzTest {
    private static final String TEXT = "\u00c4pfel\r\n\ud83d\ude00\n\nlast";

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Test
    void textHasTheSameLinesWhereverItIsSplit() {
        final Stream<byte[]> marked = Stream.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")
            .map(encoding -> ("\ufeff" + TEXT).getBytes(Charset.forName(encoding)));
        final Stream<byte[]> plain = Stream.of(TEXT, "old\rMac\rlines").map(text -> text.getBytes(UTF_8));
        Fuzzer.prepared("input-text", input -> {
            final JobSpec whole = job(input, 1 << 30);
            final JobSpec split = job(input, input.length / 3 + 1);
            return () -> {
                assertEquals(linesOrFailure(whole), linesOrFailure(split));
                return true;
            };
        }).refusal(InvalidJobException.class).refusal(IOException.class, dir.toString())
            .allocates(4 * JobSpec.MIN_TASK_MEMORY, 1024).run(Stream.concat(marked, plain).toList(), 100);
    }

    /** An unpacker takes the window that the file asks for; the samples ask for 1 MiB at most. */
    @Test
    void packedFiles() throws IOException {
        final List<byte[]> samples = new ArrayList<>();
        for (final Packing packing : Packing.values()) {
            samples.add(InputKindsTest.pack(packing, TEXT.getBytes(UTF_8)));
        }
        Fuzzer.prepared("input-packed", input -> {
            final JobSpec job = job(input, 1 << 30);
            return () -> !linesOrFailure(job).isEmpty();
        }).refusal(InvalidJobException.class).refusal(IOException.class, dir.toString()).allocates(128 << 20, 1024)
            .run(samples, 100);
    }

    private static List<String> linesOrFailure(JobSpec job) throws Exception {
        try {
            return Records.of(job).texts();
        } catch (final TaskFailed notText) {
            return List.of(notText.getMessage());
        }
    }

    private JobSpec job(byte[] contents, int splitBytes) throws IOException {
        return new WordCount().define(Map.of()).format(InputFormat.LINES).splitBytes(splitBytes)
            .input(Files.write(dir.resolve("input"), contents).toString()).output(dir.resolve("out"))
            .taskMemory(JobSpec.MIN_TASK_MEMORY).spec().withHadoopRules("");
    }
}
