package io.balsa.typed;

import static io.balsa.typed.Hosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.typed.Hosts.Add;
import io.balsa.typed.Hosts.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A hosted member does what a single one does. */
@Tag("system")
class HostedMembersTest {
    @TempDir
    private Path dir;
    private Hosts hosts;

    @BeforeEach
    void describeHosts() {
        hosts = new Hosts(dir);
    }

    @AfterEach
    void closeHosts() {
        hosts.close();
    }

    private BalsaNode alone(String group) {
        return hosts.host(0).group(group, Set.of(0)).bootstrap(true).raft(Hosts::quick);
    }

    private static void assertRefused(Class<? extends RuntimeException> type, String words, Executable call) {
        final String said = assertThrows(type, call).getMessage();
        assertTrue(said.contains(words), said);
    }

    @Test
    void streamsReadsAndFeedsOfTwoGroupsStayApart() {
        final List<Member> orders = hosts.found("orders");
        final List<Member> stock = hosts.found("stock");
        final long first = orders.get(0).node().enableFeed(TIMEOUT).orElseThrow();
        try (CommandStream<Add, Long> stream = orders.get(1).node().stream()) {
            final List<CompletableFuture<SubmitOutcome<Long>>> sums = IntStream.range(0, 500)
                .mapToObj(i -> stream.submitAsync(new Add(1, "x".repeat(i == 7 ? 250_000 : 0)), TIMEOUT)).toList();
            assertEquals(1, stock.get(2).addOne());
            IntStream.range(0, 500).forEach(i -> assertEquals(i + 1, sums.get(i).join().orElseThrow()));
        }
        orders.forEach(member -> assertEquals(500, member.sum()));
        stock.forEach(member -> assertEquals(1, member.sum()));
        final Feed<Add> feed = orders.get(2).node().feed(Feed.Position.after(first), 1 << 10, TIMEOUT);
        final Feed.Batch<?> batch = assertInstanceOf(Feed.Batch.class, feed);
        assertEquals(Add.ONE, assertInstanceOf(Feed.Command.class, batch.entries().getFirst()).command());
    }

    @Test
    void aNameIsCheckedBeforeItBecomesAPath() {
        for (final String name : List.of("", ".", "..", "../x", "/x", "a/b", "a b", ".host", "a\n", "x".repeat(65))) {
            assertRefused(IllegalArgumentException.class, "cannot name a directory", () -> hosts.host(0).group(name));
        }
        // The host keeps its network buffers in ".host" when shared memory is short.
        final String[] made = hosts.dirOf(0).toFile().list((folder, name) -> !name.equals(".host"));
        assertEquals(List.of(), made == null ? List.of() : List.of(made));
    }

    @Test
    void groupsThatAreNamedAsFilesOfAMemberKeepTheirData() {
        for (int run = 1; run <= 2; run++) {
            for (final String name : List.of("aeron", "vote")) {
                assertEquals(run, Member.of(alone(name)).addOne());
            }
            hosts.close(0);
        }
    }

    @Test
    void wrongUseIsRefusedAndLeavesTheRunningGroupAlone() {
        final Member running = Member.of(alone("a"));
        final long clusterId = running.node().raft().status().clusterId();
        assertRefused(IllegalStateException.class, "runs on host-0 already", () -> Member.of(alone("a")));
        assertRefused(RaftException.class, "same cluster id", () -> Member.of(alone("b").clusterId(clusterId)));
        assertEquals(1, Member.of(alone("b")).addOne(), "the refusal has formatted nothing");
        assertRefused(IllegalArgumentException.class, "name this host", () -> hosts.host(0).group("c", Set.of(1)));
        Stream.<Executable>of(() -> alone("c").clusterKey(ClusterKey.generate()), () -> alone("c").cluster("d"),
            () -> alone("c").network(network -> {}), () -> alone("c").loopThread(ThreadOptions.defaults()),
            () -> alone("c").logThread(ThreadOptions.defaults()))
            .forEach(call -> assertRefused(IllegalArgumentException.class, "group c runs on a host", call));
        assertRefused(RaftException.class, "is a member's",
            () -> BalsaHost.of(1, hosts.addresses, hosts.dirOf(0).resolve("a")).open());
        assertRefused(RaftException.class, "is a file",
            () -> BalsaHost.of(1, hosts.addresses, hosts.dirOf(0).resolve("a/vote")).open());
        assertEquals(1, running.addOne());
        final BalsaNode late = alone("late");
        hosts.close(0);
        assertRefused(IllegalStateException.class, "host-0 is closed", () -> Member.of(late));
        assertFalse(Files.exists(hosts.dirOf(0).resolve("late")));
    }

    @Test
    void theDefaultLogGivesTheSizesOfASingleMember() {
        final RaftConfig.Builder single = RaftConfig.builder(0, Set.of(0));
        Hosts.quick(single);
        assertEquals(single.build(), Member.of(alone("large").log(MmapConfig.defaults())).node().raft().config());
        final RaftConfig small = Member.of(alone("small")).node().raft().config();
        assertEquals(List.of(256L << 10, 8L << 20, 2L << 20),
            List.of((long) small.maxCommandBytes(), small.snapshotEveryBytes(), small.keepLogBytes()));
    }

    @Test
    void aStateOnDiskGoesOnFromItsMark() {
        final AtomicReference<Sum.Commit> database = new AtomicReference<>(Sum.Commit.EMPTY);
        for (int run = 1; run <= 2; run++) {
            final Sum sum = new Sum(database);
            assertEquals(run, TypedNode.start(alone("disk"), sum).submit(new Sum.Add(1), TIMEOUT).orElseThrow());
            hosts.close(0);
            assertEquals(1, sum.applied);
        }
    }

    @Test
    void aBackupIsRestoredIntoARunningHost() {
        final Member member = Member.of(alone("orders"));
        member.addOne();
        member.node().backup(dir.resolve("backup"), TIMEOUT);
        member.addOne();
        final Restore.Group group = Restore.of(dir.resolve("backup"), Map.of(0, hosts.addresses.get(0)))
            .into(Map.of(0, hosts.dirOf(0).resolve("copy")));
        assertEquals(1, Member.of(alone("copy").clusterId(group.clusterId())).sum());
        assertEquals(2, member.sum());
    }

    @Test
    @Tag("slow")
    void aWipedMemberIsRebuiltFromASnapshot() throws IOException {
        final List<Member> group = hosts.found("orders");
        for (int i = 0; i < 50; i++) {
            group.get(0).node().submit(new Add(1, "x".repeat(200_000)), TIMEOUT).orElseThrow();
        }
        Poll.await("each log loses its front",
            () -> group.stream().allMatch(member -> member.node().raft().status().snapshots().firstIndex() > 1));
        group.get(2).node().close();
        Trees.delete(hosts.dirOf(2).resolve("orders"));
        final Member rebuilt = Member.of(hosts.host(2).group("orders").rebuild(true).raft(Hosts::quick));
        Poll.await("the rebuilt member votes", () -> rebuilt.node().raft().status().voter());
        assertEquals(50, rebuilt.sum());
        assertEquals(1, rebuilt.node().raft().status().snapshots().installed());
    }

    @Test
    @Tag("slow")
    void oneGroupMovesToANewHostAndTheOtherKeepsTheOldOne() {
        final List<Member> moving = hosts.found("moving", SteadyLeader::timeouts);
        final List<Member> staying = hosts.found("staying", SteadyLeader::timeouts);
        moving.get(0).addOne();
        staying.get(0).addOne();
        final RaftNode<Long> node = moving.get(0).node().raft();
        hosts.addresses.put(3, Hosts.newAddress());
        final Member newcomer = Member.of(hosts.host(3).group("moving").joining(true).raft(SteadyLeader::timeouts));
        assertInstanceOf(ChangeOutcome.Done.class, node.change(Change.replace(2, 3, hosts.addresses.get(3)), TIMEOUT));
        assertEquals(2, newcomer.addOne());
        final ChangeOutcome elsewhere = node.change(Change.add(2, Hosts.newAddress()), TIMEOUT);
        assertTrue(assertInstanceOf(ChangeOutcome.Refused.class, elsewhere).reason().contains("for all groups"));
        hosts.close(1);
        assertEquals(2, staying.get(2).addOne());
        assertEquals(3, newcomer.addOne());
    }

    @Test
    @Tag("slow")
    void aGroupOfSingleMembersMovesIntoHostsAndAHostToAnotherAddress() throws IOException {
        final Map<Integer, String> former = Hosts.newAddresses();
        final List<Member> singles = Stream.of(0, 1, 2)
            .map(id -> Member.of(BalsaNode.of(id, former, dir.resolve("single-" + id)).bootstrap(true))).toList();
        final Add large = new Add(1, "x".repeat(1 << 20));
        singles.get(0).node().submit(large, TIMEOUT).orElseThrow();
        final long clusterId = singles.get(0).node().raft().status().clusterId();
        for (int id = 0; id < 3; id++) {
            singles.get(id).node().close();
            Files.move(dir.resolve("single-" + id), Files.createDirectories(hosts.dirOf(id)).resolve("orders"));
        }
        final List<Member> hosted = Stream.of(0, 1, 2).map(id -> moved(id, clusterId)).toList();
        assertEquals(2, hosted.get(1).node().submit(large, TIMEOUT).orElseThrow());
        hosts.close(2);
        hosts.addresses.put(2, Hosts.newAddress());
        assertEquals(3, moved(2, clusterId).addOne());
        Poll.await("the group knows the new address",
            () -> hosted.get(0).node().raft().status().members().membership().members().stream()
                .allMatch(member -> member.address().equals(hosts.addresses.get(member.id()))));
    }

    private Member moved(int id, long clusterId) {
        return Member
            .of(hosts.host(id).group("orders").clusterId(clusterId).log(MmapConfig.defaults()).raft(Hosts::quick));
    }

    @Test
    @Tag("slow")
    void aHostHandsOverAtItsCloseAndGetsItsShareBack() {
        final List<String> names = List.of("a", "b", "c", "d", "e", "f");
        final List<List<Member>> groups =
            names.stream().map(name -> hosts.found(name, SteadyLeader::timeouts)).toList();
        groups.forEach(group -> group.get(0).addOne());
        Poll.await("host 2 leads a group", () -> groups.stream().anyMatch(group -> group.get(2).leads()));
        final Map<Member, Long> terms = new ConcurrentHashMap<>();
        groups.stream().map(List::getLast).filter(Member::leads)
            .forEach(leader -> terms.put(leader, leader.node().raft().leadership().term()));
        hosts.close(2);
        terms.forEach((leader, term) -> assertTrue(leader.node().raft().status().term() > term, "saw a successor"));
        final List<Member> back =
            names.stream().map(name -> Member.of(hosts.host(2).group(name).raft(SteadyLeader::timeouts))).toList();
        Poll.await("the leaders are spread evenly", () -> back.stream().filter(Member::leads).count() == 2
            && groups.stream().filter(group -> group.get(0).leads()).count() == 2);
        back.forEach(member -> assertEquals(2, member.addOne()));
    }
}
