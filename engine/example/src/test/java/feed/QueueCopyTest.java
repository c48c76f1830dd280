package feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service copies its feed into a queue and crashes again and again, while this process tails the queue. */
@Timeout(300)
class QueueCopyTest {
    private static final int NEVER = -1;

    @TempDir
    private Path dir;
    private long tailed;
    /** The queue begins a file each day. Its clock stands still, so it rolls exactly where a test says. */
    private long day = 20_000;
    private final TimeProvider clock = () -> TimeUnit.DAYS.toMillis(day);

    /** Steps are numbered from 0, without gaps. */
    record Step(long number) {}

    static final class Counter implements TypedMachine<Step, Long, Long> {
        long count;
        public Long apply(Step step) { return count++; }
        public Long snapshot() { return count; }
        public void restore(Long state) { count = state; }
    }

    /** Runs a member that counts and copies, until its input ends or it writes the step that {@code args[1]} names. */
    static final class Service {
        public static void main(String[] args) throws IOException {
            final Duration timeout = Duration.ofSeconds(60);
            final Counter counter = new Counter();
            final BalsaNode member = BalsaNode.development(Path.of(args[0], "node"));
            final TypedNode<Step, Long> node = TypedNode.start(member, counter);
            node.enableFeed(timeout).orElseThrow(); // before the first command, so that the feed is whole
            final Thread.Builder threads = Thread.ofPlatform().daemon().uncaughtExceptionHandler((thread, e) -> {
                e.printStackTrace();
                Runtime.getRuntime().halt(1);
            });
            threads.start(() -> count(node, node.read(counter::snapshot, timeout), timeout));
            final long nowMs = Long.parseLong(args[2]);
            threads.start(() -> copy(node, Path.of(args[0], "queue"), nowMs, Long.parseLong(args[1]), timeout));
            System.in.read();
            Runtime.getRuntime().halt(0);
        }

        private static void count(TypedNode<Step, Long> node, long first, Duration timeout) {
            try (CommandStream<Step, Long> stream = node.stream()) {
                for (long number = first; !Thread.interrupted(); number += 2) {
                    stream.submitAsync(new Step(number), timeout);
                    stream.submitAsync(new Step(number + 1), timeout).join().orElseThrow();
                    LockSupport.parkNanos(1_000_000); // leaves the processors to the copy and the tailer
                }
            }
        }

        private static void copy(TypedNode<Step, Long> node, Path queue, long nowMs, long fatal, Duration timeout) {
            try (QueueCopy<Step> copy = new QueueCopy<>(queue, () -> nowMs, (step, document) -> {
                document.write("number").int64(step.number());
                if (step.number() == fatal) {
                    Runtime.getRuntime().halt(9); // in the middle of a document, with the queue's lock held
                }
            })) {
                while (!Thread.interrupted()) {
                    copy.copyFrom(node, timeout);
                }
            }
        }
    }

    @Test
    void aTailerSeesEachCommandOnceAcrossCrashes() throws IOException, InterruptedException {
        try (ChronicleQueue queue = ChronicleQueue.singleBuilder(dir.resolve("queue")).timeProvider(clock).build();
            ExcerptTailer tailer = queue.createTailer()) {
            run(tailer, 100, 100);
            assertEquals(100, tailed);
            day++;
            run(tailer, 100, 0); // leaves a newest file without a whole document
            assertEquals(100, tailed);
            run(tailer, NEVER, 400);
            day++;
            run(tailer, NEVER, 400);
        }
    }

    @Test
    void aWriterThatThrowsRepeatsNothing() {
        final Duration timeout = Duration.ofSeconds(60);
        final AtomicBoolean fails = new AtomicBoolean(true);
        try (TypedNode<Step, Long> node = TypedNode.start(BalsaNode.development(dir.resolve("node")), new Counter());
            QueueCopy<Step> copy = new QueueCopy<>(dir.resolve("queue"), clock, (step, document) -> {
                document.write("number").int64(step.number());
                if (step.number() == 2 && fails.getAndSet(false)) {
                    throw new ArithmeticException();
                }
            });
            ChronicleQueue queue = ChronicleQueue.singleBuilder(dir.resolve("queue")).timeProvider(clock).build();
            ExcerptTailer tailer = queue.createTailer()) {
            node.enableFeed(timeout).orElseThrow();
            for (int number = 0; number < 4; number++) {
                node.submit(new Step(number), timeout).orElseThrow();
            }
            assertThrows(ArithmeticException.class, () -> {
                while (fails.get()) {
                    copy.copyFrom(node, timeout);
                }
            });
            while (tailed < 4) {
                if (!readNext(tailer)) {
                    copy.copyFrom(node, timeout);
                }
            }
        }
    }

    /** Starts the service, reads so many steps that it copies, and then kills it, unless it is to die by itself. */
    private void run(ExcerptTailer tailer, int fatal, int steps) throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Service.class.getName(), dir.toString(),
            Integer.toString(fatal), Long.toString(clock.currentTimeMillis())));
        final Path log = dir.resolve("service.log");
        final Process service = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile())
            .start();
        try {
            final long end = tailed + steps;
            while (tailed < end && !Thread.currentThread().isInterrupted()) {
                final boolean wasAlive = service.isAlive();
                if (!readNext(tailer)) {
                    assertTrue(wasAlive, wasAlive ? "" : Files.readString(log));
                    LockSupport.parkNanos(1_000_000);
                }
            }
            if (fatal != NEVER) {
                assertEquals(9, service.waitFor());
            }
        } finally {
            service.destroyForcibly().waitFor();
        }
        while (readNext(tailer)) {
            // all that it copied before it died, so that the next run has to copy more
        }
    }

    private boolean readNext(ExcerptTailer tailer) {
        return tailer.readDocument(document -> {
            assertTrue(QueueCopy.readPosition(document).term() > 0, "the position checks the history");
            assertEquals(tailed++, document.read("number").int64());
        });
    }
}
