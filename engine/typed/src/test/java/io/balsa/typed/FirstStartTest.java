package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.member.WarmUp;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the warm-up of a fresh JVM's first typed member. Its failure would show only in a line at DEBUG. */
@Tag("system")
class FirstStartTest {
    @Test
    void theWarmUpWarnsOfAWrongValueCommitsAllSamplesAndRecordsNoEvents(@TempDir Path dir) throws Exception {
        final Path recording = dir.resolve("start.jfr");

        final List<String> logged = Jvm.withFlags(FirstStart.class, "-Xmx512m", "-Dbalsa.warmUp=yes")
            .with(dir.resolve("member"), recording).errorsApart().run().expect(0).lines();

        assertEquals(List.of("WARNING the property balsa.warmUp is 'yes', and is ignored; set it to true or false",
            "FINE the warm-up has committed 3196 sample commands, and taken N snapshots"),
            logged.stream().map(line -> line.replaceFirst("taken [1-9]\\d\\d snap", "taken N snap")).toList());
        assertEquals(List.of(), RecordingFile.readAllEvents(recording).stream()
            .filter(event -> event.getEventType().getName().equals("io.balsa.Snapshot"))
            .map(event -> event.getThread().getJavaName()).filter("balsa-warm-up"::equals).toList());
        final List<String> electingThreads = RecordingFile.readAllEvents(recording).stream()
            .filter(event -> event.getEventType().getName().equals("io.balsa.Election"))
            .map(event -> event.getThread().getJavaName()).toList();
        assertFalse(electingThreads.isEmpty(), "the member's own election is recorded");
        // On a slow computer the member's second thread may have taken over the loop.
        assertEquals(List.of(), electingThreads.stream().filter(name -> !name.startsWith("development-0-")).toList());
    }

    /** Starts a member under Flight Recorder, and prints what the warm-up logs. */
    static final class FirstStart {
        private static final Logger LOGGER = Logger.getLogger(WarmUp.class.getName());

        private FirstStart() {
        }

        /** Takes the member's directory and the file for the recording. */
        public static void main(String[] args) throws IOException {
            final List<String> logged = new CopyOnWriteArrayList<>();
            LOGGER.setLevel(Level.ALL);
            LOGGER.setFilter(line -> logged.add(line.getLevel() + " " + line.getMessage()));
            try (Recording recording = new Recording()) {
                recording.start();
                // The start calls this hook, and so cannot cancel the warm-up on a slow computer.
                final BalsaNode member = BalsaNode.development(Path.of(args[0])).raft(unused -> awaitWarmUp());
                TypedNode.start(member, new SampleMachine()).close();
                recording.dump(Path.of(args[1]));
            }
            Poll.await("the warm-up's last line", () -> logged.stream().anyMatch(line -> line.startsWith("FINE")));
            logged.forEach(System.out::println);
        }

        private static void awaitWarmUp() {
            Thread.getAllStackTraces().keySet().stream().filter(thread -> thread.getName().equals("balsa-warm-up"))
                .forEach(Threads::join);
        }
    }
}
