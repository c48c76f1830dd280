package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Jvm;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures what an empty member of three takes, in a JVM of its own. */
class FootprintTest {
    private static final StateMachine<Object> EMPTY = (index, term, command, offset, length) -> null;

    @TempDir
    private Path temp;

    @Test
    @Tag("slow")
    void aMemberIsLightCarriesItsGroupsNameAndNamesTheOptionThatItLacks() throws Exception {
        final List<String> lines = Jvm.withFlags(Members.class, "-Xmx128m", "-XX:MaxDirectMemorySize=40m",
            "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0").with(temp).errorsApart().run().lines();
        System.out.println("heap, direct memory, threads, refusal: " + lines);
        assertEquals(4, lines.size(), lines::toString);
        assertTrue(Long.parseLong(lines.get(0)) < (11 << 20) / 3, "bytes of heap: " + lines.get(0));
        assertTrue(Long.parseLong(lines.get(1)) < 6 << 20, "bytes of direct memory: " + lines.get(1));
        assertTrue(List.of(lines.get(2).split(" ")).containsAll(
            List.of("local-0-loop", "local-0-log", "local-2-log-preparer", "local-1-vote")), lines.get(2));
        assertTrue(lines.get(3).matches("development-0 cannot start: .* out of memory .*-XX:MaxDirectMemorySize.*"),
            lines.get(3));
    }

    /** Prints the bytes of one member, the threads, and why one more member does not start. */
    static final class Members {
        private Members() {
        }

        public static void main(String[] args) {
            final Path dir = Path.of(args[0]);
            // The first one loads the classes.
            try (RaftNode<Object> first = BalsaNode.development(dir.resolve("first")).start(EMPTY)) {
                first.status();
                final long heap = heapBytes();
                final long direct = directBytes();
                try (LocalGroup<RaftNode<Object>> group = LocalGroup.start(3, dir, member -> member.start(EMPTY))) {
                    group.leader().status();
                    System.out.println((heapBytes() - heap) / 3);
                    System.out.println((directBytes() - direct) / 3);
                    System.out.println(String.join(" ",
                        Thread.getAllStackTraces().keySet().stream().map(Thread::getName).sorted().toList()));
                    System.out.println(refusal(dir.resolve("last")));
                }
            }
        }

        private static String refusal(Path dir) {
            final List<ByteBuffer> taken = new ArrayList<>();
            try {
                while (taken.size() < 40) {
                    taken.add(ByteBuffer.allocateDirect(1 << 20));
                }
                return "the limit does not hold";
            } catch (OutOfMemoryError full) {
                try {
                    BalsaNode.development(dir).start(EMPTY).close();
                    return "started beside " + taken.size() + " MiB";
                } catch (RaftException e) {
                    return taken.isEmpty() ? "no memory" : e.getMessage();
                }
            }
        }

        private static long heapBytes() {
            ManagementFactory.getMemoryMXBean().gc();
            return ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
        }

        private static long directBytes() {
            return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct")).mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        }
    }
}
