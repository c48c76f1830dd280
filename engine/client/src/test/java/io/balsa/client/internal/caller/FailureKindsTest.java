package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.balsa.aeron.Endpoint;
import io.balsa.client.AdminException;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.admin.AdminCalls;
import io.balsa.client.internal.admin.AdminLine;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each call tells the kind of its failure. */
class FailureKindsTest {
    private static final Duration PATIENCE = Duration.ofNanos(PATIENCE_NS);

    private final ScriptedPorts ports = new ScriptedPorts();

    private void assertAllFail(Kind kind) {
        assertEquals(kind, ports.failureOf(ports.agent.query("echo", new byte[0], Reading.STALE, PATIENCE_NS)));
        assertEquals(kind, ports.failureOf(ports.agent.feed(Feed.Position.START, 1, PATIENCE_NS)));
        final CompletableFuture<?> opening = ports.await(ports.agent.openStream(Codec.STRING, PATIENCE_NS));
        assertEquals(kind, assertThrows(ClientException.class, () -> ClientRunner.await(opening)).kind());
        final AdminCalls admin = new AdminCalls(new AdminLine() {
            @Override
            public Response await(Function<Requester, CompletableFuture<Response>> request) {
                return ports.await(request.apply(ports.agent.requester())).join();
            }

            @Override
            public long nowNs() {
                return ports.schedule.now();
            }
        }, new SplittableRandom(1));
        assertEquals(kind, assertThrows(AdminException.class, () -> admin.leaderStatus(PATIENCE)).kind());
        assertEquals(kind,
            assertThrows(AdminException.class, () -> admin.takeSnapshot(new Endpoint("h", 1), PATIENCE)).kind());
    }

    /** The lines are those of the commits fcb8a450 and 5df88623. */
    @ParameterizedTest
    @CsvSource(textBlock = """
        OVERLOADED, ELSEWHERE, it is overloaded: too many commands wait
        OVERLOADED, ELSEWHERE, too many queries are under way at its port
        OVERLOADED, ELSEWHERE, 1024 consumers wait at its port
        OVERLOADED, ELSEWHERE, it cannot read now: OVERLOADED
        OVERLOADED, ELSEWHERE, it opened no session: Rejected[reason=OVERLOADED]
        TIMEOUT,    ELSEWHERE, it knows no leader
        FORBIDDEN,  REFUSED,   key guest lacks the right query on group tally
        FAILED,     REFUSED,   query echo threw key guest lacks the right query
        NOT_SERVED, NOT_HERE,  the port serves no group tally
        """)
    void aPortsLineTellsTheKind(Kind kind, Result.Status status, String line) {
        ports.answerAll(new Result(status, 0, Codec.STRING.encode(line)));
        assertAllFail(kind);
    }

    @Test
    void silenceIsATimeoutAlsoBesideAPortOfAnotherGroup() {
        ports.path = (member, answer) -> member == 1 ? PortAnswer.anonymous(Result.notHere("no")).encode() : null;
        assertAllFail(Kind.TIMEOUT);
    }

    private CommandStream<String, String> stream() {
        return ports.await(ports.agent.openStream(Codec.STRING, PATIENCE_NS)).join()
            .forCallers(Codec.STRING::encode, () -> {}, Runnable::run, () -> false);
    }

    private static Kind failureOf(CommandStream<?, ?> stream) {
        assertEquals(stream.failure(), stream.failureCause().map(Throwable::getMessage));
        return assertInstanceOf(ClientException.class, stream.failureCause().orElseThrow()).kind();
    }

    @Test
    void aClosedClientSaysSoInCallsAndStreams() {
        final CommandStream<String, String> stream = stream();
        ports.agent.end("over");
        assertAllFail(Kind.CLOSED);
        assertEquals(Kind.CLOSED, failureOf(stream));
    }

    @Test
    void busyAndIdleStreamsTellTheLossOfTheirRight() {
        final CommandStream<String, String> idle = stream();
        final CompletableFuture<Boolean> pause = new CompletableFuture<>();
        ports.schedule.after(PATIENCE_NS, () -> pause.complete(true));
        ports.await(pause).join();
        for (final CommandStream<String, String> stream : List.of(stream(), idle)) {
            ports.revokeRights();
            ports.await(stream.submitAsync("x", PATIENCE)).join();
            assertEquals(Kind.FORBIDDEN, failureOf(stream));
        }
    }
}
