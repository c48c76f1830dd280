package io.balsa.client.internal.caller;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.internal.Schedule;

/** Plays one client against three {@link ScriptedMember}s in virtual time. */
final class ScriptedPorts implements Wire {
    static final long PATIENCE_NS = 10_000_000_000L;

    final Schedule schedule = new Schedule();
    final List<ScriptedMember> members =
        Stream.generate(() -> new ScriptedMember(5, Codec.STRING, StreamAgent.WINDOW, schedule::now)).limit(3).toList();
    final ClientAgent agent = new ClientAgent(Stream.of(1, 2, 3).map(port -> new Endpoint("h", port)).toList(),
        ScriptedMember.GROUP, this, schedule::now, new SplittableRandom(1));
    ClientGrant grant = ClientGrant.WITHOUT_KEYS;
    /** Takes a member's number and its answer, and returns what arrives; null for nothing. */
    BiFunction<Integer, byte[], byte[]> path = (member, answer) -> answer;

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the client's outcome tells
    public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
        final int member = port.port() - 1;
        schedule.after(1_000_000, () -> members.get(member).ask(grant, request)
            .thenAccept(answer -> Optional.ofNullable(path.apply(member, answer)).ifPresent(onAnswer)));
        return () -> {};
    }

    @Override
    public boolean isTransferring(Endpoint port) {
        return false;
    }

    void answerAll(Result result) {
        path = (member, answer) -> PortAnswer.anonymous(result).encode();
    }

    void revokeRights() {
        grant = new ClientGrant("guest", Set.of(ClientGrant.Right.BACKUP), "");
    }

    <T> CompletableFuture<T> await(CompletableFuture<T> outcome) {
        final long endNs = schedule.now() + 2 * PATIENCE_NS;
        agent.doWork();
        while (!outcome.isDone() && schedule.now() < endNs) {
            schedule.runNext(Math.min(endNs, agent.dueNs()));
            members.forEach(ScriptedMember::onTime);
            agent.doWork();
        }
        assertTrue(outcome.isDone(), "it hangs");
        return outcome;
    }

    Kind failureOf(CompletableFuture<?> outcome) {
        return assertInstanceOf(ClientException.class, await(outcome).exceptionNow()).kind();
    }
}
