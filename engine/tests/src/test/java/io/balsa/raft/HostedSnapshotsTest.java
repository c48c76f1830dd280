package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.snapshot.WriteSlots;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.SimSnapshots;
import org.junit.jupiter.api.Test;

/** Checks how many snapshots the members of a host write at once, and how often. */
class HostedSnapshotsTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int EVERY_BYTES = 1000;

    private long nowNs;
    private final WriteSlots slots = new WriteSlots(() -> nowNs);
    private final List<Member> members = Stream.generate(() -> new Member(new SimSnapshots())).limit(8).toList();

    private final class Member {
        final Queue<Runnable> writes = new ArrayDeque<>();
        final OffLoop offLoop = new OffLoop(writes::add);
        final Snapshots snapshots;
        StateMachine.View view = out -> out.write(1);
        boolean isWoken;
        long index;

        Member(SimSnapshots store) {
            snapshots = new Snapshots(RaftConfig.builder(1, List.of(1)).snapshotEveryBytes(EVERY_BYTES).build(),
                new RingLog(64, 64), store, offLoop.new Lane(), new NodeEvents());
            snapshots.shareDisk(slots.new Slot(() -> isWoken = true), true);
        }

        void freeze() {
            snapshots.frozen(++index, 1, 0, Optional.of(view));
        }

        void finishWrite() {
            writes.remove().run();
            offLoop.deliver();
        }

        long bytesUntilDue() {
            long bytes = 0;
            for (; !snapshots.pollDue(); bytes++) {
                snapshots.applied(1);
            }
            return bytes;
        }
    }

    /** Visits the members, the last one first, and returns those whose writes were handed to a thread. */
    private List<Integer> writers() {
        members.reversed().forEach(member -> member.snapshots.poll(nowNs));
        return IntStream.range(0, members.size()).filter(id -> !members.get(id).writes.isEmpty()).boxed().toList();
    }

    @Test
    void threeWriteAtOnceAndTheOthersFollowInOrder() {
        final CompletableFuture<Long> asked = members.get(3).snapshots.request();
        members.forEach(Member::freeze);
        assertEquals(List.of(0, 1, 2), writers());
        assertFalse(members.get(3).isWoken);
        members.get(1).finishWrite();
        members.get(1).freeze();
        assertTrue(members.get(3).isWoken);
        assertEquals(List.of(0, 2, 3), writers());
        members.get(3).finishWrite();
        assertEquals(1, asked.getNow(-1L));
    }

    @Test
    void aFailedWriteAndAStoppedMemberLeaveTheirPlaces() {
        members.getFirst().view = out -> {
            throw new IOException("planted");
        };
        members.forEach(Member::freeze);
        members.get(3).snapshots.stop();
        members.getFirst().finishWrite();
        assertEquals(List.of(1, 2, 4), writers());
    }

    @Test
    void writesThatHangLoseTheirPlacesAndALongOneKeepsItsOwn() {
        final List<List<Integer>> others = new ArrayList<>();
        members.getFirst().view = out -> {
            for (int second = 0; second < 3; second++) {
                out.write(new byte[1 << 17]);
                nowNs += SECOND_NS;
                others.add(writers());
            }
        };
        members.forEach(Member::freeze);
        members.getFirst().finishWrite();
        assertEquals(List.of(List.of(1, 2), List.of(1, 2, 3, 4), List.of(1, 2, 3, 4)), others);
    }

    @Test
    void aViewThatCannotWaitIsWrittenAtOnce() {
        final Ledger ledger = new Ledger(0);
        members.getLast().view = ledger.freeze().orElseThrow();
        members.forEach(Member::freeze);
        ledger.canWait = false;
        assertEquals(List.of(0, 1, 2, 7), writers());
    }

    @Test
    void theDistanceFollowsTheLastLengthAlsoAfterALongWriteAndARestart() {
        final SimSnapshots store = new SimSnapshots();
        final Member member = new Member(store);
        member.view = out -> out.write(new byte[10 * EVERY_BYTES]);
        assertEquals(EVERY_BYTES, member.bytesUntilDue());
        member.freeze();
        member.snapshots.applied(2 * EVERY_BYTES);
        member.finishWrite();
        final long length = store.newest().orElseThrow().length();
        assertEquals(length - 2 * EVERY_BYTES, member.bytesUntilDue());
        assertEquals(length, new Member(store).bytesUntilDue());
        member.view = out -> out.write(1);
        member.freeze();
        member.finishWrite();
        assertEquals(EVERY_BYTES, member.bytesUntilDue());
    }
}
