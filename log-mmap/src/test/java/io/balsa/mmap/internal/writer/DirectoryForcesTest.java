package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.balsa.harness.FullHeap;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.internal.tail.Progress;
import org.agrona.LangUtil;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class DirectoryForcesTest {
    static Stream<Throwable> fullHeaps() {
        return Stream.of(new OutOfMemoryError("Java heap space"), FullHeap.hiddenByClose());
    }

    @ParameterizedTest
    @MethodSource("fullHeaps")
    void aForceThatEndsInAFullHeapCountsAsFailed(Throwable thrown) {
        final Progress progress = new Progress();
        final DirectoryForces forces = new DirectoryForces(new PlainDisk() {
            @Override
            public void forceDirectory(Path directory) {
                LangUtil.rethrowUnchecked(thrown);
            }
        }, progress);
        assertSame(thrown, assertThrows(Throwable.class, () -> forces.force(Path.of("log"))));
        assertTrue(progress.poisoned());
        assertThrows(IOException.class, () -> forces.force(Path.of("log")));
    }
}
