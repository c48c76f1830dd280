package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.node.BackupsTest.counter;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.raft.RaftNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A failure of the process neither hides a stored group, nor gives it a trouble, nor brings a deleted one back. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class ListingFailuresTest {
    private final Map<Integer, String> hosts = Loopback.members(1);

    @Test
    void aListingIsRightOrNamesTheCause(@TempDir Path dir) throws Throwable {
        final FailureSweep sweep = new FailureSweep(dir.toRealPath());
        try (BalsaHost host = BalsaHost.of(0, hosts, sweep.dir()).open()) {
            for (final String name : List.of("deleted", "sound", "voteless")) {
                try (RaftNode<Long> node = host.group(name).generation(1).bootstrap(true).start(counter())) {
                    node.submit(new byte[] {1}, PATIENCE).orElseThrow();
                    node.takeSnapshot().join();
                }
            }
            Files.move(dir.resolve("deleted"), dir.resolve("away"));
            host.delete("deleted", 1);
            Files.move(dir.resolve("away"), dir.resolve("deleted"));
            Files.delete(dir.resolve("voteless/vote"));
            final List<StoredGroup> right = host.storedGroups();
            assertEquals(List.of("sound", "voteless"), right.stream().map(StoredGroup::name).toList());

            sweep.run(() -> {}, () -> assertEquals(right.toString(), host.storedGroups().toString()), () -> {});
            assertEquals(2, right.getFirst().member().start(counter()).submit(new byte[] {1}, PATIENCE).orElseThrow());
        }
    }

    @Test
    void aHostThatCannotReadItsTombstonesFreesItsPorts(@TempDir Path dir) throws Throwable {
        final FailureSweep sweep = new FailureSweep(dir.toRealPath());
        final BalsaHost.Builder builder = BalsaHost.of(0, hosts, sweep.dir());
        try (BalsaHost host = builder.open()) {
            host.delete("deleted", 0);
        }
        sweep.run(() -> {}, () -> builder.open().close(), () -> {});
    }
}
