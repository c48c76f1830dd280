package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.BalsaHost;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the tombstones, the second generation and the lists of founders that hosts of former versions wrote. */
@ParameterizedClass
@ValueSource(strings = {"b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01", "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
@Tag("system")
final class RecordedGenerationsTest {
    @Parameter
    private String commit;
    @TempDir
    private Path dir;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources", commit, "generations"))) {
            DirectoryArchive.unpack(archive, dir);
        }
    }

    @Test
    void deletedGenerationsStayDeletedAndTheNextOneServes() {
        try (LoanHosts opened = new LoanHosts()) {
            final List<BalsaHost> hosts = opened.open(dir);
            for (final BalsaHost host : hosts) {
                for (final String group : List.of("gone", "again")) {
                    final RuntimeException refusal = assertThrows(RuntimeException.class,
                        () -> LoanHosts.Member.start(host.group(group).bootstrap(true)));
                    assertTrue(refusal.toString().contains("deleted"), refusal::toString);
                }
            }
            final List<LoanHosts.Member> members =
                hosts.stream().map(host -> LoanHosts.Member.start(host.group("again").generation(1))).toList();
            assertEquals(2, members.getFirst().node().submit(Loans.lend(2), PATIENCE).orElseThrow());
            assertEquals(List.of(2, 2, 2), members.stream().map(LoanHosts.Member::lent).toList());
        }
    }

    @Test
    void aMemberKnowsItsFounders() {
        final Path member = dir.resolve("host-1/again");
        try (MmapStorage storage = MmapStorage.open(member, MmapConfig.defaults())) {
            assertEquals(Set.of(0, 1, 2), storage.founders());
        }
    }
}
