package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every call that takes a command copies it before it returns, and leaves the caller's array unchanged. */
@SuppressWarnings("FutureReturnValueIgnored") // the state machine shows what each call has done
class CommandArgumentsTest {
    private static final byte GIVEN = 7;

    private final BlockingQueue<Byte> applied = new LinkedBlockingQueue<>();
    private long session;
    private long sequence;

    private StateMachine<Long> machine() {
        return ExactlyOnce.of((index, term, command, offset, length) -> {
            applied.add(command.getByte(offset));
            return index;
        }, Codec.LONG);
    }

    private CommandId nextId() {
        return new CommandId(session, ++sequence);
    }

    private static Object callAndOverwrite(Function<byte[], ?> call) {
        final byte[] command = {GIVEN};
        final Object result = call.apply(command);
        assertArrayEquals(new byte[] {GIVEN}, command);
        command[0] = 0;
        return result;
    }

    @Test
    void theCallsOfAnAgentCopy() {
        final AgentGroup group = new AgentGroup(1, 256, 1 << 10, 1 << 20, machine());
        group.restarts(1, machine(), MemoryStorage::foundedToday);
        final RaftAgent<Long> agent = group.elect(1);
        final MemberAccess<Long> access = group.access(1);
        final CompletableFuture<SubmitOutcome<Long>> opened = agent.openSession(PATIENCE);
        group.runsUntil(opened::isDone, "a session");
        session = opened.join().orElseThrow();
        final List<Function<byte[], ?>> calls = List.of(
            command -> agent.offer(new UnsafeBuffer(command), 0, 1, new AgentGroup.Answers()),
            command -> agent.submit(command, PATIENCE),
            command -> agent.submit(nextId(), command, PATIENCE),
            command -> agent.stream().submitAsync(command, PATIENCE),
            command -> access.submitInOrder(nextId(), command, PATIENCE),
            command -> access.submitInOrder(nextId(), PortBatch.ordered(List.of(command)), PATIENCE),
            command -> access.submitInOrder(nextId(),
                new PortBatch<Long>(List.of(command), false, (number, index, reply) -> {}), PATIENCE));
        for (final Function<byte[], ?> call : calls) {
            callAndOverwrite(call);
            group.runsUntil(() -> !applied.isEmpty(), "the command is applied");
            assertEquals(GIVEN, applied.remove(), "call " + calls.indexOf(call));
        }
        assertThrows(NullPointerException.class,
            () -> access.submitInOrder(nextId(), PortBatch.ordered(Arrays.asList(new byte[1], null)), PATIENCE));
        assertEquals(0, group.parts(1).submissions().size(), "a batch with a null is refused whole");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("system")
    void theCallsOfANodeCopy(boolean hasGuard) throws InterruptedException {
        try (RaftNode<Long> plain = RaftNode.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(256).build(),
            new MemoryStorage(1, new RingLog(256, 512)).foundedToday(), new Loopback(1, 1 << 12).port(1), machine())) {
            final RaftNode<Long> node = hasGuard ? NodeAccess.of(plain).guardedBy(command -> {
                command[0]++;
                return command;
            }) : plain;
            final Byte logged = hasGuard ? GIVEN + 1 : GIVEN;
            session = node.openSession(PATIENCE).orElseThrow();
            final List<Function<byte[], ?>> calls = List.of(
                command -> node.offer(new UnsafeBuffer(command), 0, 1, new AgentGroup.Answers()),
                node::proposeAsync,
                command -> node.submitAsync(command, PATIENCE),
                command -> node.submitAsync(nextId(), command, PATIENCE),
                command -> node.stream().submitAsync(command, PATIENCE),
                command -> node.<String>stream(text -> command).submitAsync("encoded", PATIENCE),
                command -> NodeAccess.of(node).submitInOrder(nextId(), command, PATIENCE),
                command -> NodeAccess.of(node).submitInOrder(nextId(),
                    new PortBatch<Long>(List.of(command), false, (number, index, reply) -> {}), PATIENCE));
            for (final Function<byte[], ?> call : calls) {
                node.read(() -> callAndOverwrite(call), PATIENCE); // on the loop, which takes the command afterwards
                assertEquals(logged, applied.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS),
                    "call " + calls.indexOf(call));
            }
            callAndOverwrite(command -> node.propose(command, PATIENCE));
            callAndOverwrite(command -> node.submit(command, PATIENCE));
            callAndOverwrite(command -> node.submit(nextId(), command, PATIENCE));
            assertEquals(List.of(logged, logged, logged), List.copyOf(applied));
        }
    }
}
