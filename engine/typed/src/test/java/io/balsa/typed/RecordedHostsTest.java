package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.typed.Loans.ALL;
import static io.balsa.typed.Loans.BACKED_UP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the directories of three killed hosts of a former version, writes more, and opens them again. */
@Tag("system")
final class RecordedHostsTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01", "c795d7e9", "d2ab1c2f",
        "89ba38e8", "4245c61a"})
    void everyMemberHasItsStateSessionsAndFeed(String commit) throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources", commit, "hosts"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        for (final int lent : List.of(ALL, ALL + 2)) {
            try (LoanHosts hosts = new LoanHosts()) {
                hosts.start(dir, false);
                for (final String group : LoanHosts.GROUPS.keySet()) {
                    for (final LoanHosts.Member member : hosts.membersOf(group)) {
                        assertSessions(group, member.node());
                        assertEquals(lent, member.lent(), group);
                        assertFeed(group, member.node(), lent);
                    }
                    RecordedServicesTest.assertLendsMore(hosts.membersOf(group).getFirst().node(), lent + 1);
                }
            }
        }
    }

    private void assertSessions(String group, TypedNode<Loans.Lend, Integer> node) throws IOException {
        final long[] sessions = numbers(group + ".sessions");
        assertEquals(1, node.submit(new CommandId(sessions[0], 1), Loans.lend(1), PATIENCE).orElseThrow(),
            "the open session of " + group);
        assertEquals(new SubmitOutcome.Unknown<Integer>(SubmitOutcome.Cause.SESSION_EXPIRED),
            node.submit(new CommandId(sessions[1], 2), Loans.lend(2), PATIENCE), "the closed session of " + group);
    }

    private void assertFeed(String group, TypedNode<Loans.Lend, Integer> node, int lent) throws IOException {
        final long[] stored = numbers(group + ".position");
        assertEquals(stored[0], node.raft().status().members().membership().founding(), group);
        assertEquals(RecordedServicesTest.lends(BACKED_UP + 1, lent),
            RecordedServicesTest.follow(node, new Feed.Position(stored[0], stored[1], stored[2]), new Loans(), lent));
    }

    private long[] numbers(String file) throws IOException {
        return Stream.of(Files.readString(dir.resolve(file)).split(" ", -1)).mapToLong(Long::parseLong).toArray();
    }
}
