package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A JVM with a large heap under the serial collector draws one warning. */
@Tag("system")
class SerialCollectorTest {
    @Test
    void twoMembersWarnOnce(@TempDir Path dir) throws Exception {
        assertWarnings(1, Jvm.withFlags(TwoMembers.class, "-XX:+UseSerialGC", "-Xmx1g", "-Dbalsa.warmUp=false")
            .with(dir));
    }

    @ParameterizedTest
    @CsvSource({"-XX:+UseSerialGC, -Xmx512m", "-XX:+UseG1GC, -Xmx1g"})
    void aSmallHeapOrAnotherCollectorDrawsNone(String collector, String heap) throws Exception {
        assertWarnings(0, Jvm.withFlags(CheckAlone.class, collector, heap));
    }

    private static void assertWarnings(int count, Launch program) throws Exception {
        final List<String> lines = program.run().expect(0).lines();
        assertEquals(count, lines.stream().filter(line -> line.contains("serial collector")).count(), lines::toString);
    }

    static final class TwoMembers {
        private TwoMembers() {
        }

        public static void main(String[] args) {
            for (final String name : List.of("first", "second")) {
                BalsaNode.development(Path.of(args[0], name)).start((index, term, command, offset, length) -> index)
                    .close();
            }
            GuardedLogger.flush();
        }
    }

    static final class CheckAlone {
        private CheckAlone() {
        }

        public static void main(String[] args) {
            SerialCollector.warnOnce("local-0");
            GuardedLogger.flush();
        }
    }
}
