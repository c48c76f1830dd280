package io.balsa.benchmarks.rig.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.benchmarks.rig.peers.KeySpace;
import io.balsa.benchmarks.rig.peers.MapKind;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.harness.Jvm;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the order of a measuring process's loads, and none of their figures. */
final class MeasureTest {
    @Test
    void aWarmUpWithoutAMinimumIsNoColdStart() {
        assertFalse(Plan.parse(List.of("--warmup", "0")).startsCold());
    }

    @Test
    @Tag("system")
    void withACapOfZeroTheOpenLoopRunsOnceBeforeTheClosedOne(@TempDir Path disk, @TempDir Path memory)
        throws Exception {
        final String options = "--systems stream --durability memory --size 64 --outstanding 1 --rounds 1 "
            + "--seconds 0.1 --warmup 0 --warmup-cap 0 --rates 100 --rate-seconds 0.1 --kills 0";

        final List<String> lines = Jvm.withFlags(Measure.class, "-D" + Ports.PROPERTY + '=' + FreePorts.neighbours(30))
            .with(disk, memory).with(List.of(options.split(" ", -1)))
            .inputFrom(Files.writeString(disk.resolve("turns"), "\n\n")).errorsApart().run().expect(0).lines();

        assertEquals(List.of("start", "rate", "write"), lines.stream().filter(line -> line.startsWith(Cell.PREFIX))
            .map(line -> Cell.parse(line).values().get("kind")).toList());
    }

    @Test
    @Tag("system")
    void withKeysEachProcessTellsItsHeapAfterTheLoads(@TempDir Path disk, @TempDir Path memory) throws Exception {
        final String options = "--systems typed --layout processes --keys 1024 --map state-map --records "
            + "--durability memory --outstanding 1 --rounds 1 --seconds 0.1 --warmup 0 --warmup-cap 0";
        final List<String> flags = new ArrayList<>(new KeySpace(1024, MapKind.STATE_MAP, true).jvmOptions());
        flags.add("-D" + Ports.PROPERTY + '=' + FreePorts.neighbours(30));

        final List<Cell> cells = Jvm.withFlags(Measure.class, flags.toArray(String[]::new))
            .with(disk, memory).with(List.of(options.split(" ", -1)))
            .inputFrom(Files.writeString(disk.resolve("turns"), "\n\n\n")).errorsApart().run().expect(0).lines()
            .stream()
            .filter(line -> line.startsWith(Cell.PREFIX)).map(Cell::parse).toList();

        assertEquals(List.of("start", "write", "heap", "heap", "heap"),
            cells.stream().map(cell -> cell.values().get("kind")).toList());
        assertTrue(cells.getLast().number(Cell.HEAP_MB) > 0);
    }
}
