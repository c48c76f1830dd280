package io.balsa.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks a real JVM on emulated disks, by counts and by bounds that a busy computer cannot break. */
@Tag("system")
final class EmulatedDisksTest {
    private EmulatedDisk first;
    private EmulatedDisk second;
    private Child child;

    /** Reads lines of a call and a file, and repeats each line when the call has returned. */
    static final class Forcer {
        private Forcer() {
        }

        public static void main(String[] args) throws IOException {
            final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                final String[] words = line.split(" ", -1);
                call(words[0], Path.of(args[0], words[1]));
                System.out.println(line);
            }
        }

        private static void call(String name, Path path) throws IOException {
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                name.contains("write") ? StandardOpenOption.DSYNC : StandardOpenOption.READ)) {
                switch (name) {
                    case "fsync", "fdatasync" -> file.force(name.equals("fsync"));
                    case "msync" -> file.map(FileChannel.MapMode.READ_WRITE, 0, 9000).force(8500, 1);
                    case "pwrite" -> file.write(ByteBuffer.allocate(1), 0);
                    case "writev" -> file.write(new ByteBuffer[] {ByteBuffer.allocate(1)});
                    default -> file.write(ByteBuffer.allocate(1));
                }
            }
        }
    }

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        final Optional<String> obstacle = EmulatedDisks.obstacle();
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        final EmulatedDisks emulated = EmulatedDisks.create(dir, dir, List.of(dir.resolve("1"), dir.resolve("10")));
        first = emulated.disks().getFirst();
        second = emulated.disks().getLast();
        child = Jvm.withoutFlags(Forcer.class).with(dir).variables(emulated.variables()).errorsTo(Redirect.INHERIT)
            .start();
    }

    @AfterEach
    void end() {
        if (child != null) {
            child.close();
        }
    }

    private void call(String line) throws IOException {
        child.send(line);
        assertEquals(line, child.output().readLine());
    }

    @Test
    void aHungDiskHoldsEachKindOfItsOwnForcesAndNothingElse() throws IOException {
        for (String force : List.of("fsync", "fdatasync", "msync", "write", "pwrite", "writev")) {
            first.hang();
            call("unforced 1/log");
            call(force + " 10/log");
            call(force + " elsewhere");
            child.send(force + " 1/log");
            Poll.await(force + " is held", () -> first.heldForces() == 1);
            assertFalse(child.output().ready(), force);
            first.resume();
            assertEquals(force + " 1/log", child.output().readLine());
        }
        assertEquals(List.of(6L, 6L), List.of(first.forces(), second.forces()));
    }

    @Test
    void theSeedPicksOneStallInEachRunOfForces() throws IOException {
        first.slow(Duration.ofMillis(1));
        final List<Integer> stalled = stalledForces(1);
        assertEquals(List.of(0, 1, 2), stalled.stream().map(force -> force / 8).toList());
        assertEquals(stalled, stalledForces(1));
        assertNotEquals(stalled, stalledForces(2));
    }

    private List<Integer> stalledForces(long seed) throws IOException {
        first.stall(8, Duration.ofMillis(5), seed);
        final List<Integer> stalled = new ArrayList<>();
        for (int force = 0; force < 24; force++) {
            final long before = first.stallCount();
            final long startNs = System.nanoTime();
            call("fsync 1/log");
            final long endNs = System.nanoTime();
            assertTrue(endNs - startNs >= 1_000_000);
            if (first.stallCount() > before) {
                stalled.add(force);
                final EmulatedDisk.Stall stall = first.stalls().getLast();
                assertEquals(5_000_000, stall.toNs() - stall.fromNs());
                assertTrue(startNs <= stall.fromNs() && stall.toNs() <= endNs);
            }
        }
        return stalled;
    }
}
