package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.node.BackupsTest.counter;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.SnapshotVerify;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the manual's commands on sound files that 1.1.0 has set aside. Each group of one had 60 commands. */
@Tag("system")
final class RecordedSetAsideTest {
    private final Map<Integer, String> members = Loopback.members(1);

    @TempDir
    private Path temp;

    private Path putBack(String name, String parts) throws IOException {
        try (InputStream archive = Objects.requireNonNull(getClass().getResourceAsStream("/b8e52cdb/set-aside"))) {
            DirectoryArchive.unpack(archive, temp);
        }
        final Path dir = temp.resolve(name);
        final List<String> manual = Files.readAllLines(Path.of("../../docs/upgrading.md"));
        for (final String part : parts.split(" ", -1)) {
            final String commands = manual.stream().filter(row -> row.startsWith("| `" + part + "` |")).findFirst()
                .orElseThrow().split("`", -1)[3];
            // A row that is run again must not delete what it has put back.
            final String twice = "cd \"$0\" && " + commands + " && ! (" + commands + ") 2>/dev/null && echo done";
            try (Child shell = Launch.of(List.of("sh", "-c", twice, dir.toString())).start()) {
                assertEquals("done", shell.output().readLine());
            }
        }
        assertEquals(List.of(), LogVerify.verify(dir));
        assertEquals(List.of(), SnapshotVerify.verify(dir));
        return dir;
    }

    private void assertGoesOn(Path dir) {
        try (RaftNode<Long> node = BalsaNode.of(0, members, dir).start(counter())) {
            assertEquals(61, node.submit(new byte[1], PATIENCE).orElseThrow());
        }
    }

    @ParameterizedTest
    @CsvSource({"vote, damaged/vote", "all-and-run, damaged/vote damaged/log damaged/snapshots",
        "volumes-and-run, damaged/vote log/damaged-log snapshots/damaged-snapshots"})
    void theMemberGoesOnWithAllCommands(String name, String parts) throws IOException {
        assertGoesOn(putBack(name, parts));
    }

    @ParameterizedTest
    @CsvSource({"log, damaged/log damaged/snapshots", "log-and-run, damaged/log damaged/snapshots",
        "all-and-run, damaged/vote damaged/log damaged/snapshots"})
    void aCopyIsRescuedIntoANewGroup(String name, String parts) throws IOException {
        final BackupFile rescued =
            Rescue.of(putBack(name, parts)).oldMembersAreStopped(true).saveTo(temp.resolve("rescued"), counter());
        Restore.of(rescued.file(), members).into(Map.of(0, temp.resolve("new")));
        assertGoesOn(temp.resolve("new"));
    }
}
