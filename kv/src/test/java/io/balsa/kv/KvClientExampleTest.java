package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.kv.example.Visits;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example that docs/kv.md quotes. */
@Tag("system")
final class KvClientExampleTest {
    @Test
    void theClientCountsAndReads(@TempDir Path dir) throws Exception {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        try (KvNode node = KvNode.start(KvNode.Options.of(0, members, 0, dir).withBootstrap(true))) {
            final Launch visit = Jvm.withoutFlags(Visits.class).with(node.respAddress()).errorsApart();
            assertEquals(List.of("1"), visit.run().expect(0).lines());
        }
    }
}
