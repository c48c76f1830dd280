package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.cli.LastResort;
import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class LastResortTest {
    @Test
    void aThreadThatDiesForWantOfMemoryTakesTheProcessWithIt() throws Exception {
        assertEquals("balsa: the heap is full, so this process ends; give it more (-Xmx in BALSA_OPTS)\n",
            Jvm.withoutFlags(Greedy.class, "-Xmx16m").run().expect(ExitStatus.UNAVAILABLE).output());
    }

    @Test
    void aFailedRequestIsPrintedAndTheProcessGoesOn() throws Exception {
        final String said = Jvm.withoutFlags(Faulty.class).run().expect(ExitStatus.OK).output();
        assertTrue(said.contains("of a request"), said);
    }

    /** A class that is missing stands for all that no command foresees. */
    @Test
    void anErrorOfTheMainThreadIsNoAnswer() throws Exception {
        final String incomplete = Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.contains("log-mmap")).collect(Collectors.joining(File.pathSeparator));
        final String said = Launch.of(Jvm.JAVA, Jvm.QUICK_START, "-cp", incomplete, Main.class.getName(), "log",
            "verify", "nowhere").run().expect(ExitStatus.FAILED).output();
        assertTrue(said.contains("NoClassDefFoundError: io/balsa/mmap/"), said);
    }

    static final class Faulty {
        private Faulty() {
        }

        public static void main(String[] arguments) throws InterruptedException {
            LastResort.install("balsa");
            Thread.ofVirtual().start(() -> {
                throw new IllegalStateException("of a request");
            }).join();
        }
    }

    /** Fills the heap on one thread while another goes on, as a node's would. */
    static final class Greedy {
        private Greedy() {
        }

        public static void main(String[] arguments) {
            LastResort.install("balsa");
            final RuntimeException wrapped = new IllegalStateException(new OutOfMemoryError("Java heap space"));
            LockSupport.parkNanos(1);
            Thread.ofPlatform().start(() -> {
                FullHeap.fill();
                throw wrapped;
            });
            while (true) {
                LockSupport.park();
            }
        }
    }
}
