package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port or a client with the wrong codec gets an error, and the member serves on. */
@SuppressWarnings("try") // a port only has to be open
@Tag("system")
class WrongCodecsTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;

    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);

    sealed interface Command {}

    record Add(long amount) implements Command {
    }

    /** What a client knows of the machine. */
    interface Summing extends TypedMachine<Command, Long, Long> {}

    private static final class Sum implements Summing {
        private long sum;

        @Override
        public Long apply(Command command) {
            sum += ((Add) command).amount();
            return sum;
        }

        @Override
        public Long snapshot() {
            return sum;
        }

        @Override
        public void restore(Long state) {
            sum = state;
        }
    }

    private BalsaClient connect() {
        return BalsaClient.of(List.of(address)).cluster("development").open();
    }

    @Test
    void aTypedNodeRefusesWhatThePortsCodecAccepts(@TempDir Path dir) {
        final Codec<Add> wrong = RecordCodec.of(Add.class).exact();
        try (TypedNode<Command, Long> node = TypedNode.start(BalsaNode.development(dir), new Sum())) {
            try (ClientPort port = ClientPort.on(address).serve(node.raft(), wrong, Codec.LONG).start();
                 BalsaClient client = connect();
                 CommandStream<Add, Long> stream = client.stream(wrong, Codec.LONG, TIMEOUT)) {
                assertInstanceOf(SubmitOutcome.Unknown.class, stream.submitAsync(new Add(2), TIMEOUT).join());
                final String why = stream.failure().orElseThrow();
                assertTrue(why.contains("(Command has no record amount): write them with RecordCodec.ofMachine(Sum."),
                    why);
            }
            try (ClientPort port = ClientPort.on(address).serve(node).start();
                 BalsaClient client = connect();
                 CommandStream<Command, Long> stream = client.stream(RecordCodec.ofMachine(Summing.class), TIMEOUT)) {
                assertEquals(5, stream.submitAsync(new Add(5), TIMEOUT).join().orElseThrow());
            }
        }
    }

    @Test
    void commandsRepliesQuestionsAndAnswersAreReadStrictly(@TempDir Path dir) {
        final StateMachine<String> machine = (index, term, command, offset, length) -> "longer than a number";
        try (RaftNode<String> node = BalsaNode.development(dir).start(ExactlyOnce.of(machine, Codec.STRING));
             ClientPort port = ClientPort.on(address).serve(node, Codec.LONG, Codec.STRING)
                 .answer(node, new Query<>("stock", Codec.LONG, Codec.STRING), item -> "12 in stock").start();
             BalsaClient client = connect();
             CommandStream<Long, Long> numbers = client.stream(Codec.LONG, Codec.LONG, TIMEOUT);
             CommandStream<String, String> texts = client.stream(Codec.STRING, Codec.STRING, TIMEOUT)) {
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
                numbers.submitAsync(1L, TIMEOUT).join());
            assertInstanceOf(SubmitOutcome.Unknown.class, texts.submitAsync("nine bytes", TIMEOUT).join());
            assertTrue(texts.failure().orElseThrow().contains("Codec.LONG reads 8 bytes, not 10"));
            final String why = assertThrows(IllegalArgumentException.class,
                () -> client.query(new Query<>("stock", Codec.LONG, Codec.LONG), 1L, Reading.LEADER, TIMEOUT))
                .getMessage();
            assertTrue(why.startsWith("the answer to query stock cannot be read (Codec.LONG reads 8 bytes")
                && why.endsWith("codecs must match the port's"), why);
            assertThrows(RaftException.class, () -> client.query(new Query<>("stock", Codec.STRING, Codec.STRING),
                "a long bolt", Reading.LEADER, TIMEOUT));
        }
    }
}
