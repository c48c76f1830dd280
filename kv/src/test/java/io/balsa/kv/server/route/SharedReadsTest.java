package io.balsa.kv.server.route;

import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.kv.ManualClock;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.FakeCluster;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.Completion;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads of several connections, and how often the replica is asked for them. */
class SharedReadsTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final List<ReadCompletion> questions = new ArrayList<>();
    private final Replica replica = new Replica() {
        private final Replica member = cluster.member(0);

        @Override
        public int offer(DirectBuffer buffer, int offset, int length, Completion<KvReply> completion) {
            return member.offer(buffer, offset, length, completion);
        }

        @Override
        public int offerRead(ReadCompletion completion) {
            questions.add(completion);
            return RaftNode.ACCEPTED;
        }

        @Override
        public Leadership leadership() {
            return member.leadership();
        }

        @Override
        public RaftStatus status() {
            return member.status();
        }

        @Override
        public CompletableFuture<Long> takeSnapshot() {
            return member.takeSnapshot();
        }

        @Override
        public SnapshotStore snapshots() {
            return member.snapshots();
        }

        @Override
        public Storage.Standing standing() {
            return member.standing();
        }
    };
    private final SharedReads reads = new SharedReads(replica);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void allReadsBeforeAQuestionHaveItsAnswerAndLaterOnesDoNot() {
        final Attempt first = read();
        final Attempt second = read();
        assertTrue(questions.isEmpty(), "a read may still come that the question must cover");
        reads.ask();
        final Attempt late = read();
        assertEquals(1, questions.size());

        final List<String> woken = new ArrayList<>();
        assertTrue(first.wakeWhenDone(() -> woken.add("first")));
        assertTrue(second.wakeWhenDone(() -> woken.add("second")));
        assertTrue(late.wakeWhenDone(() -> woken.add("late")));
        questions.getFirst().onReadable(0);
        assertEquals(List.of("first", "second"), woken.stream().sorted().toList());
        assertEquals(new Route.Result.Answered(KvReply.Bulk.ABSENT), first.await(ManualClock.patientDeadlineNs()));

        reads.ask();
        reads.ask();
        assertEquals(2, questions.size(), "one question for a read");
        questions.getLast().onReadable(0);
        assertEquals(new Route.Result.Answered(KvReply.Bulk.ABSENT), late.await(ManualClock.patientDeadlineNs()));
    }

    private Attempt read() {
        final KvStateMachine machine = cluster.machines.getFirst();
        return new LocalRoute(replica, machine, new GrowthGate(machine), reads, new ConnectionReads(), () -> true)
            .submit(new Call.Point(command(OpCode.GET, "k")));
    }
}
