package io.balsa.benchmarks;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/**
 * The floor under a durable commit: bytes written to a plain file, allocated beforehand, and {@code force(false)}; by
 * one thread, and by three on three files at once, as three nodes on one disk do.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class FileFloor {
    private static final int FILE_BYTES = 64 << 20;

    /** Bytes written before each force. */
    @Param({"64", "1024"})
    public int bytes;

    private Scratch scratch;
    private FloorFile file;

    @Setup
    public void open() throws IOException {
        scratch = new Scratch();
        file = new FloorFile(scratch.resolve("floor"), FILE_BYTES, bytes, false);
    }

    @TearDown
    public void close() throws IOException {
        file.close();
        scratch.close();
    }

    @Benchmark
    @Threads(1)
    @Call("FileChannel.write and force")
    public void writeAndForce() throws IOException {
        file.append(bytes);
    }

    @Benchmark
    @Threads(3)
    @Call("FileChannel.write and force, three files at once")
    public void writeAndForceByThree() throws IOException {
        file.append(bytes);
    }
}
