package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.raft.core.SafetyViolation;
import io.balsa.raft.core.TermRuns;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.peer.PartAssembly;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import io.balsa.raft.testkit.internal.SimSnapshots;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ChangeVerdict;
import io.balsa.raft.wire.DigestOutcome;
import io.balsa.raft.wire.Wish;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds whole nodes with changed messages of their peers. */
@Tag("fuzz")
class MessagesFuzzTest {
    /** A ruling with one binding key, and a fingerprint with one part. */
    private static final byte[] RULING = new byte[33];
    private static final byte[] ONE_PART = new byte[26];
    private static final Membership MEMBERS = Membership.of(2, List.of(new Member(1, true, false, false, 1_001, "a", 0),
        new Member(2, true, false, false, 1_002, "b", 0), new Member(4, false, false, false, 1_004, "ö", 0)));

    /** A malformed frame is dropped. A well-formed one may prove that the node must stop, and the node says why. */
    private static Fuzzer fuzzer(String name, Supplier<FedNode> nodes) {
        return Fuzzer.prepared(name, input -> {
            final FedNode node = nodes.get();
            final List<byte[]> frames = Pieces.split(input);
            return () -> node.takes(frames);
        }).refusal(SafetyViolation.class)
            .refusal(RaftException.class, "start the program that the other members run")
            .refusal(RaftException.class, "the members of this group are damaged")
            .refusal(RaftException.class, "it is an older copy")
            .refusal(RaftException.class, "differs from that of the majority")
            .refusal(RaftException.class, "start a release that knows version");
    }

    @Test
    void toAFollower() {
        final RingLog log = new RingLog(8, FedNode.MAX_COMMAND);
        append(log, 1, RaftLog.NO_OP, new byte[0]);
        append(log, 1, RaftLog.CONFIGURATION, MEMBERS.encode());
        append(log, 2, RaftLog.TIME, new byte[Long.BYTES]);
        append(log, 2, RaftLog.COMMAND, new byte[3]);
        append(log, 2, RaftLog.COMMAND, new byte[160]);
        final ScriptedPeer peer = new ScriptedPeer(2, log);
        final List<byte[]> inParts = peer.says(out -> {
            out.appendEntries(0, 2, 5, 0, 0, 1, 4);
            out.appendEntries(0, 2, 5, 4, 2, 5, 5);
        });
        assertEquals(5, appliedAfter(inParts));
        assertEquals(7, appliedAfter(transfer(peer)));
        fuzzer("to-follower", FedNode::new).allocates(64 << 10, 256).run(Stream.of(inParts, transfer(peer),
            peer.says(out -> out.appendEntries(0, 2, 5, 0, 0, 4, 4)),
            peer.says(out -> {
                out.appendEntries(0, 2, 5, 0, 0, 1, 2);
                out.timeoutNow(0, 2, 2, 1);
                out.vote(0, 3, true, false);
            }),
            peer.says(out -> {
                out.heartbeat(0, 1, 5, 0, 0, 0);
                out.readmission(0, 1, 1);
                out.readAnswer(0, 1, 1);
                out.changeAnswer(0, 1, 1, ChangeVerdict.REFUSED, 0, new byte[3]);
            }),
            peer.says(out -> out.requestVote(0, 1, 1, 1, false, true, 1_001)),
            peer.hello(Wish.NOTHING, BooleanType.YES, "moved")).map(Pieces::join).toList(), 2_000);
    }

    private static long appliedAfter(List<byte[]> frames) {
        final FedNode node = new FedNode();
        assertTrue(node.takes(frames));
        return node.status().appliedIndex();
    }

    private static void append(RingLog log, long term, byte kind, byte[] bytes) {
        log.append(term, kind, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static List<byte[]> transfer(ScriptedPeer peer) {
        final SimSnapshots store = new SimSnapshots();
        final Ledger state = new Ledger(0);
        final Snapshot snapshot =
            store.save(7, 2, state.stateHash(), new Membership.Entry(2, MEMBERS), state.freeze().orElseThrow());
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[(int) snapshot.length()]);
        store.read(snapshot, 0, bytes, 0, bytes.capacity());
        return peer.says(out -> {
            out.installSnapshot(0, 2, snapshot, 0, bytes, 0, 0);
            out.installSnapshot(0, 2, snapshot, 0, bytes, 0, bytes.capacity());
        });
    }

    @Test
    void toALeader() {
        final Snapshot snapshot = FedNode.leader().snapshot();
        final long last = snapshot.index() + 2;
        final ScriptedPeer close = new ScriptedPeer(2);
        fuzzer("to-leader", FedNode::leader).allocates(1 << 20, 256).run(Stream.of(
            close.says(out -> out.appendSuccess(0, 1, 1, last - 1, last)),
            close.says(out -> out.appendRejection(0, 1, 1, last, last - 1, new Runs(2))),
            close.says(out -> {
                out.readQuestion(0, 1);
                out.clock(0, 1_000);
                out.changeRequest(0, 1, 1, 1, 1, ChangeFields.of(Change.replace(3, 4, "d")));
                out.requestVote(0, 2, last, 1, true, false, 0);
            }),
            new ScriptedPeer(3).says(out -> out.snapshotResult(0, 1, snapshot.index(), snapshot.contentHash(), 9, 1)),
            close.hello(Wish.TO_BE_NAMED, BooleanType.YES, "m".repeat(255)),
            new ScriptedPeer(4).hello(Wish.TO_JOIN, BooleanType.NO, "d")).map(Pieces::join).toList(), 1_000);
    }

    @Test
    void digestQuestions() {
        final RingLog log = new RingLog(1, 8);
        append(log, 1, RaftLog.COMMAND, new byte[8]);
        final List<byte[]> frames = new ScriptedPeer(2, log).says(out -> {
            out.appendEntries(0, 1, 1, 0, 0, 1, 1);
            out.digestQuestion(0, question -> {
                question.term(1).serial(2).index(1).stateValues(3).comparedIndex(1).equalIndex(0).differedIndex(1)
                    .warnedIndex(1).nodesCount(2).next().nodeId(1).next().nodeId(2);
                question.place(", in fees: nodes [1] against [2]").putRuling(RULING, 0, RULING.length);
            });
        });
        final Fees machine = new Fees();
        assertTrue(FedNode.comparing(machine).takes(frames));
        assertEquals(1, machine.walked);
        fuzzer("digest-question", () -> FedNode.comparing(new Fees())).allocates(64 << 10, 256)
            .run(List.of(Pieces.join(frames)), 1_000);
    }

    @Test
    void digestAnswers() {
        final ScriptedPeer peer = new ScriptedPeer(2);
        final List<byte[]> digest = peer.says(out -> out.digestAnswer(0, 1, 2,
            answer -> {
                answer.stateValues(3).rules(1 << 16).outcome(DigestOutcome.DIGESTED).componentsCount(2)
                    .next().digest(4).name("count").next().digest(1).name("fees");
                answer.putFingerprint(ONE_PART, 0, ONE_PART.length);
            }));
        final List<byte[]> request = peer.says(out -> out.digestAnswer(0, 1, 0,
            answer -> {
                answer.stateValues(0).rules(0).outcome(DigestOutcome.WANTS_ROUND).componentsCount(0);
                answer.putFingerprint(ONE_PART, 0, ONE_PART.length);
            }));
        final FedNode leader = FedNode.leaderInARound();
        assertTrue(leader.takes(digest));
        assertTrue(leader.findsADifference());
        fuzzer("digest-answer", FedNode::leaderInARound).allocates(1 << 20, 256)
            .run(List.of(Pieces.join(digest), Pieces.join(request)), 500);
    }

    @Test
    void members() {
        Fuzzer.of("membership", input -> {
            final Membership read = Membership.decode(new UnsafeBuffer(input), 0, input.length);
            final byte[] again = read.encode();
            assertEquals(read, Membership.decode(new UnsafeBuffer(again), 0, again.length));
            return true;
        }).refusal(RaftException.class).allocates(64 << 10, 16).run(List.of(MEMBERS.encode(),
            Membership.of(Levels.LEADER_POLICY, MEMBERS.members()).encode(),
            Membership.of(Levels.LEADER_POLICY, MEMBERS.members().stream()
                .map(member -> member.withPriority(member.id())).toList()).withLease(Duration.ofMillis(200)).encode()),
            6_000);
    }

    @Test
    void anAddressThatNoConfigurationCanHoldIsDropped() {
        final FedNode leader = FedNode.leader();
        final ScriptedPeer newcomer = new ScriptedPeer(4);
        assertFalse(leader.takes(newcomer.hello(Wish.TO_JOIN, BooleanType.NO, "d".repeat(256))));
        assertTrue(leader.takes(newcomer.hello(Wish.TO_JOIN, BooleanType.NO, "d".repeat(255))));
    }

    @Test
    void entriesThatNoLeaderWritesAreDroppedBeforeTheyChangeAnything() {
        for (final List<byte[]> frames : List.of(entry(1, 2, RaftLog.COMMAND, 1), entry(1, 0, RaftLog.COMMAND, 1),
            entry(1L << 62, 1, RaftLog.COMMAND, 1), entry(1, 1, RaftLog.TIME, 7), entry(1, 1, RaftLog.TIME, 200),
            entry(1, 2, RaftLog.COMMAND, 200), entry(1, 1, RaftLog.COMMAND, FedNode.MAX_COMMAND + 1))) {
            final FedNode node = new FedNode();
            assertFalse(node.takes(frames));
            assertEquals(0, node.status().term());
        }
        assertEquals(1, appliedAfter(entry(1, 1, RaftLog.COMMAND, FedNode.MAX_COMMAND)));
    }

    private static List<byte[]> entry(long leaderTerm, long term, byte kind, int length) {
        final RingLog log = new RingLog(1, length);
        append(log, term, kind, new byte[length]);
        return new ScriptedPeer(2, log).says(out -> out.appendEntries(0, leaderTerm, 1, 0, 0, 1, 1));
    }

    @Test
    void aRejectionMayShowMoreRunsThanAreRead() {
        assertTrue(FedNode.leader()
            .takes(new ScriptedPeer(2).says(out -> out.appendRejection(0, 1, 1, 200, 200, new Runs(200)))));
    }

    @Test
    void anEntryInPartsTakesMemoryAsItArrives() throws Exception {
        final UnsafeBuffer part = new UnsafeBuffer(new byte[64]);
        Allocation.requireLinear(1 << 20, length -> () -> {
            final PartAssembly assembly = new PartAssembly();
            for (int at = 0; at < length; at += part.capacity()) {
                assembly.add(2, 1, 1, length, at, part, 0, part.capacity());
            }
            return assembly;
        });
        assertTrue(Allocation.of(() -> new PartAssembly().add(2, 1, 1, 1 << 20, 0, part, 0, 64)) < 4 << 10);
    }

    private record Runs(int count) implements TermRuns {
        @Override
        public long termOf(int run) {
            return 1;
        }

        @Override
        public long firstIndexOf(int run) {
            return run + 1L;
        }
    }
}
