package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.balsa.node.StoredGroup;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts the killed hosts of former versions from their disks alone. */
@Tag("system")
final class RecordedStoredGroupsTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"5df88623/hosts", "b8e52cdb/hosts", "25bf9b79/hosts", "e4ef2f68/hosts", "7d278b01/hosts",
        "c795d7e9/hosts", "d2ab1c2f/hosts", "89ba38e8/hosts", "4245c61a/hosts"})
    void everyMemberIsListedAndHasItsState(String recording) throws IOException {
        assertRestarts(recording, Map.of("group snapshot, generation 0", 3L, "group log.only_0-2, generation 0", 2L),
            Loans.ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b8e52cdb/generations", "25bf9b79/generations", "e4ef2f68/generations",
        "7d278b01/generations", "c795d7e9/generations", "d2ab1c2f/generations", "89ba38e8/generations",
        "4245c61a/generations"})
    void deletedGenerationsAreLeftOut(String recording) throws IOException {
        assertRestarts(recording, Map.of("group again, generation 1", 3L), 1);
    }

    private void assertRestarts(String recording, Map<String, Long> memberCounts, int lent) throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources", recording))) {
            DirectoryArchive.unpack(archive, dir);
        }
        try (LoanHosts hosts = new LoanHosts()) {
            final List<StoredGroup> stored =
                hosts.open(dir).stream().flatMap(host -> host.storedGroups().stream()).toList();
            assertEquals(memberCounts,
                stored.stream().collect(Collectors.groupingBy(StoredGroup::toString, Collectors.counting())));
            final List<LoanHosts.Member> members =
                stored.stream().map(group -> LoanHosts.Member.start(group.member().raft(Hosts::quick))).toList();
            members.forEach(member -> assertEquals(lent, member.lent()));
        }
    }
}
