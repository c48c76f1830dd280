package io.balsa.typed;

import static io.balsa.typed.Hosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.node.Restore;
import io.balsa.node.StoredGroup;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.Hosts.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts restart the group "t" from their own disks. */
@Tag("system")
class StoredGroupsTest {
    @TempDir
    private Path dir;
    private Hosts hosts;

    @BeforeEach
    void makeHosts() {
        hosts = new Hosts(dir);
    }

    @AfterEach
    void closeHosts() {
        hosts.close();
    }

    private static Member start(BalsaNode member) {
        return Member.of(member.raft(Hosts::quick));
    }

    private StoredGroup stored(int host) {
        return hosts.host(host).storedGroup("t").orElseThrow();
    }

    private String addressOf(int host) {
        return hosts.addresses.getOrDefault(host, "");
    }

    private static void change(Member at, Change change) {
        Poll.await(change.toString(), () -> at.node().raft().change(change, TIMEOUT) instanceof ChangeOutcome.Done);
    }

    @Test
    void membersThatJoinedRestartAfterTheirFounderIsRetired() {
        final Member founder = start(hosts.host(0).group("t", Set.of(0)).generation(4).bootstrap(true));
        founder.addOne();
        final Member second = start(hosts.host(1).group("t").generation(4).joining(true));
        change(founder, Change.add(1, addressOf(1)));
        start(hosts.host(2).group("t").generation(4).joining(true)).node().close();
        final Member third = start(stored(2).member());
        change(second, Change.replace(0, 2, addressOf(2)));
        assertEquals(2, third.addOne());
        hosts.close();

        hosts.addresses.remove(0);
        start(stored(1).member());
        assertEquals(3, start(stored(2).member()).addOne());
        assertEquals("[group t, generation 4]", hosts.host(2).storedGroups().toString());
        hosts.host(2).delete("t", stored(2).generation());
        assertEquals(List.of(), hosts.host(2).storedGroups());
    }

    @Test
    void aGroupThatNeverServedKeepsItsFounders() {
        start(hosts.host(0).group("t", Set.of(0, 1)).bootstrap(true)).node().close();
        hosts.host(0).retireHost(1);
        Thread.currentThread().interrupt();
        final StoredGroup waiting = stored(0);
        assertTrue(Thread.interrupted());
        assertEquals(Set.of(0, 1), start(waiting.member()).node().raft().config().members());
    }

    @Test
    void aRestoredGroupNeedsItsIdOnceAndItsFormerDirectoryStaysUnconfirmed() throws IOException {
        final Member former = start(hosts.host(0).group("t", Set.of(0)).bootstrap(true));
        former.addOne();
        former.node().backup(dir.resolve("backup"), TIMEOUT);
        former.addOne();
        former.node().close();
        final Path folder = hosts.dirOf(0).resolve("t");
        Files.move(folder, folder.resolveSibling("t.old"));
        final Restore restore = Restore.of(dir.resolve("backup"), Map.of(0, addressOf(0)));
        restore.into(Map.of(0, folder.resolveSibling("t.0123456789abcdef.restoring")));
        final long id = restore.into(Map.of(0, folder)).clusterId();
        assertFalse(stored(0).isConfirmed());
        assertEquals(stored(0).trouble().orElseThrow(),
            assertThrows(RaftException.class, stored(0)::member).getMessage());
        start(hosts.host(0).group("t").clusterId(id));
        hosts.close();

        assertEquals(List.of("t true", "t.old false"),
            hosts.host(0).storedGroups().stream().map(group -> group.name() + " " + group.isConfirmed()).toList());
        assertEquals(1, start(stored(0).member()).sum());
    }

    @Test
    void aDamagedMemberIsRebuiltFromItsDescription() throws IOException {
        final List<Member> group = hosts.addresses.keySet().stream().map(id -> start(hosts.host(id).group("t")
            .generation(1).clusterId(42).durability(Durability.MEMORY_QUORUM).bootstrap(true))).toList();
        group.getLast().addOne();
        group.getLast().node().close();
        Files.move(hosts.dirOf(2).resolve("t/log"), dir.resolve("log"));
        final StoredGroup damaged = stored(2);
        assertEquals(damaged.trouble().orElseThrow(),
            assertThrows(RaftException.class, () -> start(damaged.member())).getMessage());
        assertRebuilds(damaged);

        Files.move(hosts.dirOf(2).resolve("t"), dir.resolve("discarded"));
        List.of(3, 4, 5).forEach(outsider -> hosts.host(2).addHost(outsider, Hosts.newAddress()));
        assertRebuilds(damaged);
    }

    private void assertRebuilds(StoredGroup group) {
        final Member rebuilt = start(group.member().rebuild(true));
        Poll.await("the rebuilt member votes", () -> rebuilt.node().raft().status().voter());
        assertEquals(1, rebuilt.sum());
        rebuilt.node().close();
        assertEquals(Optional.empty(), stored(2).trouble());
    }
}
