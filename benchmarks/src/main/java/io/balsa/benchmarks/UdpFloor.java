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

/** The floor under a round trip: a datagram on loopback and back, both ends driven by one spinning thread. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class UdpFloor {
    /** Datagram length. */
    @Param({"64", "1024"})
    public int bytes;

    private FloorWire wire;

    @Setup
    public void open() throws IOException {
        wire = new FloorWire(bytes);
    }

    @TearDown
    public void close() {
        wire.close();
    }

    @Benchmark
    @Call("DatagramChannel.write and read")
    public void thereAndBack() throws IOException {
        wire.roundTrip();
    }
}
