package io.balsa.typed;

import static io.balsa.typed.Hosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.raft.LeaderListener;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.typed.Hosts.Add;
import io.balsa.typed.Hosts.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group goes on while its neighbour on the host throws or hangs. The benchmarks measure the delays. */
@Tag("system")
class HostedNeighboursTest {
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    @TempDir
    private Path dir;
    private Hosts hosts;

    @BeforeEach
    void describeHosts() {
        hosts = new Hosts(dir);
    }

    @AfterEach
    void closeHosts() {
        released.complete(null);
        hosts.close();
    }

    private Member alone(String group) {
        return Member.of(hosts.host(0).group(group, Set.of(0)).bootstrap(true).raft(Hosts::quick));
    }

    /** Returns a member that has paid off its slow start, so that the loop itself visits it. */
    private Member warm(String group) {
        final Member member = alone(group);
        for (int i = 0; i < 100; i++) {
            member.sum();
        }
        return member;
    }

    private void hang() {
        entered.complete(null);
        released.join();
    }

    @Test
    void aMachineThatThrowsStopsOnlyItsMemberWhichCanStartAgain() {
        final Member quiet = alone("quiet");
        final Member broken = warm("broken");
        broken.counter().before = amount -> {
            throw new IllegalStateException("planted");
        };
        assertInstanceOf(SubmitOutcome.Unknown.class, broken.node().submit(Add.ONE, TIMEOUT));
        assertTrue(broken.node().raft().ended().join().orElseThrow().contains("planted"));
        assertEquals(1, quiet.addOne());
        assertEquals(2, alone("broken").addOne());
    }

    @Test
    void aHungCallHoldsUpNeitherTheNeighbourNorItsOwnLog() {
        final Member quiet = alone("quiet");
        final Member hung = warm("hung");
        hung.addOne();
        hung.counter().before = amount -> hang();
        final CompletableFuture<SubmitOutcome<Long>> second = hung.node().submitAsync(Add.ONE, TIMEOUT);
        entered.join();
        assertEquals(1, quiet.addOne());
        final CompletableFuture<SubmitOutcome<Long>> third = hung.node().submitAsync(Add.ONE, TIMEOUT);
        Poll.await("the hung member commits",
            () -> hung.node().raft().status().commitIndex() >= hung.node().raft().status().appliedIndex() + 2);
        released.complete(null);
        assertEquals(List.of(2L, 3L), List.of(second.join().orElseThrow(), third.join().orElseThrow()));
    }

    @Test
    void aLeaderWhoseMachineHangsHandsOverAndLaterCatchesUp() {
        final List<Member> members =
            hosts.found("hung", raft -> Hosts.quick(raft.diskStallTimeout(Duration.ofMillis(500))));
        members.forEach(Member::addOne);
        members.forEach(Member::sum);
        final CompletableFuture<Member> hung = new CompletableFuture<>();
        members.forEach(member -> member.counter().before = amount -> {
            if (member.leads() && hung.complete(member)) {
                hang();
            }
        });
        final List<CompletableFuture<SubmitOutcome<Long>>> added =
            members.stream().map(member -> member.node().submitAsync(Add.ONE, TIMEOUT)).toList();
        Poll.await("the leader hangs", entered::isDone);
        final List<Member> sound = members.stream().filter(member -> !member.equals(hung.join())).toList();
        Poll.await("another member leads", () -> sound.stream().anyMatch(Member::leads));
        sound.forEach(Member::addOne);
        released.complete(null);
        added.forEach(outcome -> outcome.join().orElseThrow());
        assertEquals(8, hung.join().sum());
    }

    @Test
    void aHungCompletionHoldsUpNoNeighbour() {
        final Member quiet = alone("quiet");
        final Member hung = warm("hung");
        hung.node().raft().offerRead(Reading.LEADER, new ReadCompletion() {
            @Override
            public void onReadable(long readIndex) {
                hang();
            }

            @Override
            public void onNotReadable(Outcome.Reason reason, int leaderHint) {
                hang();
            }
        });
        entered.join();
        assertEquals(1, quiet.addOne());
        released.complete(null);
        assertEquals(1, hung.addOne());
    }

    @Test
    void hungListenersHoldUpNoFutureAndMissNoEnd() {
        final Member hung = alone("hung");
        final Set<Integer> leading = ConcurrentHashMap.newKeySet();
        IntStream.range(0, 8).forEach(i -> hung.node().raft().addLeaderListener(new LeaderListener() {
            @Override
            public void onReady(long term) {
                leading.add(i);
                hang();
            }

            @Override
            public void onEnded(long term) {
                leading.remove(i);
            }
        }));
        Poll.await("all listeners hang", () -> leading.size() == 8);
        assertEquals(1, alone("quiet").node().submitAsync(Add.ONE, TIMEOUT).join().orElseThrow());
        released.complete(null);
        hosts.close();
        Poll.await("all listeners hear of the end", leading::isEmpty);
    }

    @Test
    void aMachineMayNotWaitForAnotherGroupButMayCloseTheHost() {
        final Member other = alone("other");
        final Member caller = alone("caller");
        final String said = caller.node()
            .read(() -> assertThrows(IllegalStateException.class, other::addOne).getMessage(), TIMEOUT);
        assertTrue(said.contains("the host of other-0") && said.contains("submitAsync"), said);
        final BalsaHost host = hosts.host(0);
        caller.counter().before = amount -> host.close();
        assertEquals(1, caller.addOne());
        assertEquals(Optional.empty(), other.node().raft().ended().join());
    }

    @Test
    void membersHaveNoThreadsOfTheirOwnAndAClosedHostLeavesNone() {
        final Member member = alone("threadless");
        member.node().raft().addListener((event, at) -> {});
        member.node().submitAsync(Add.ONE, TIMEOUT).join().orElseThrow();
        member.node().raft().takeSnapshot().join();
        assertFalse(hasThread("threadless"));
        assertTrue(hasThread("host-0"));
        hosts.close();
        Poll.await("the host's threads end", () -> !hasThread("host-0"));
    }

    private static boolean hasThread(String prefix) {
        return Thread.getAllStackTraces().keySet().stream().anyMatch(thread -> thread.getName().startsWith(prefix));
    }
}
