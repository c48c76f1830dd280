package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.typed.Hosts.Member;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Hosts are added, moved and retired while host 0 runs. */
@Tag("system")
class ChangingHostsTest {
    @Test
    void aNewGroupUsesTheHostsOfTodayAndAnOldOneKeepsItsMembers(@TempDir Path dir) {
        try (Hosts hosts = new Hosts(dir)) {
            final BalsaHost first = hosts.host(0);
            Member.of(first.group("waiting").bootstrap(true)).node().close();
            for (final int id : Set.of(1, 2)) {
                first.retireHost(id);
                hosts.addresses.remove(id);
            }
            hosts.addresses.put(3, Hosts.newAddress());
            first.addHost(3, Hosts.newAddress());
            first.moveHost(3, hosts.addresses.get(3));
            assertEquals(hosts.addresses, first.hosts());

            Member.of(hosts.host(3).group("new").bootstrap(true).raft(Hosts::quick));
            final Member founder = Member.of(first.group("new").bootstrap(true).raft(Hosts::quick));
            assertEquals(1, founder.addOne());
            Poll.await("host 3 is heard", () -> first.heardHosts().equals(Set.of(0, 3)));

            founder.node().close();
            first.retireHost(3);
            assertEquals(2, Member.of(first.group("new", Set.of(0, 3)).raft(Hosts::quick)).addOne());
            assertEquals(Set.of(0, 1, 2), Member.of(first.group("waiting")).node().raft().config().members());
        }
    }

    @Test
    void aRetiredHostIsDroppedWhileTheLogStillListsIt(@TempDir Path dir) {
        try (Hosts hosts = new Hosts(dir)) {
            final BalsaHost host = hosts.host(0);
            final String address = hosts.addresses.get(1);
            final Member member = Member.of(host.group("quiet", Set.of(0)).bootstrap(true)
                .raft(raft -> raft.electionTimeout(Duration.ofMillis(60)).heartbeatInterval(Duration.ofMillis(10))));
            member.addOne();
            for (final Change change : List.of(Change.addLearner(1, address), Change.remove(1))) {
                assertInstanceOf(ChangeOutcome.Done.class, member.node().raft().change(change, Hosts.TIMEOUT));
            }
            host.retireHost(1);
            Poll.await("host 1 is unknown", () -> {
                try {
                    host.moveHost(1, address);
                    return false;
                } catch (IllegalArgumentException e) {
                    return e.getMessage().contains("host 1 is unknown here");
                }
            });
        }
    }

    @Test
    void aWrongCallSaysWhatToDoAndChangesNothing(@TempDir Path dir) throws Exception {
        try (Hosts hosts = new Hosts(dir)) {
            final BalsaHost host = hosts.host(0);
            final String free = Hosts.newAddress();
            hosts.addresses.forEach(host::addHost);
            host.retireHost(9);
            final Path empty = Files.createDirectories(hosts.dirOf(0).resolve("empty"));
            final Map<String, Executable> calls = Map.of(
                "call moveHost", () -> host.addHost(1, free),
                "call addHost for a new host", () -> host.moveHost(3, free),
                "0 to 65535", () -> host.addHost(-1, free),
                "addHost: host 3: ", () -> host.addHost(3, "no port"),
                "no next port", () -> host.addHost(3, "127.0.0.1:65535"),
                "share a port with host 2", () -> host.moveHost(1, hosts.addresses.get(2)),
                "close it and open it", () -> host.moveHost(0, free),
                "retire it on the others", () -> host.retireHost(0),
                "call addHost first", () -> Member.of(host.group("empty", Set.of(0, 3)).bootstrap(true)));
            calls.forEach((words, call) -> {
                final String line = assertThrows(IllegalArgumentException.class, call).getMessage();
                assertTrue(line.contains(words), line);
            });
            assertEquals(hosts.addresses, host.hosts());
            assertFalse(Files.exists(empty.resolve("vote")));
        }
    }
}
