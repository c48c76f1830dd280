package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each call gets its own reply, although the caller reuses its command and the state machine its reply. */
@SuppressWarnings("try") // a port only has to be open
@Tag("system")
class ReusedObjectsTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final List<Integer> NUMBERS = IntStream.rangeClosed(1, 120).boxed().toList();

    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);
    @TempDir
    private Path dir;

    record Cart(List<Integer> items) {
    }

    private static class Shop implements TypedMachine<Cart, Cart, Cart> {
        private List<Integer> items = new ArrayList<>();

        @Override
        public Cart apply(Cart more) {
            items.addAll(more.items());
            return new Cart(items);
        }

        @Override
        public Cart snapshot() {
            return new Cart(List.copyOf(items));
        }

        @Override
        public void restore(Cart state) {
            items = new ArrayList<>(state.items());
        }
    }

    @Test
    void aTypedMachineMayShareItsStateWithAllCallers() {
        final Cart reused = new Cart(new ArrayList<>(List.of(0)));
        final IntFunction<Cart> commands = number -> {
            reused.items().set(0, number);
            return reused;
        };
        try (TypedNode<Cart, Cart> node = TypedNode.start(BalsaNode.development(dir), new Shop());
             ClientPort port = ClientPort.on(address).serve(node).start();
             CommandStream<Cart, Cart> local = node.stream()) {
            assertOwnReplies(RecordCodec.ofMachine(Shop.class), commands, cart -> cart.items().getLast());

            final long session = node.openSession(TIMEOUT).orElseThrow();
            final List<IntFunction<CompletableFuture<SubmitOutcome<Cart>>>> calls = List.of(
                number -> local.submitAsync(commands.apply(number), TIMEOUT),
                number -> node.submitAsync(commands.apply(number), TIMEOUT),
                number -> node.submitAsync(new CommandId(session, number, 1), commands.apply(number), TIMEOUT));
            for (final IntFunction<CompletableFuture<SubmitOutcome<Cart>>> call : calls) {
                assertEquals(NUMBERS, replies(call, cart -> cart.items().getLast()));
            }
        }
    }

    @Test
    void aTypedCommandOrReplyBeyondTheLimitLeavesTheStreamOpen() {
        final List<Integer> billion = Collections.nCopies(1_000_000_000, Integer.MAX_VALUE);
        final Shop shop = new Shop() {
            @Override
            public Cart apply(Cart more) {
                return more.items().isEmpty() ? new Cart(billion) : super.apply(more);
            }
        };
        final MachineCodecs<Cart, Cart> codecs = RecordCodec.ofMachine(Shop.class);
        final SubmitOutcome<Cart> tooLarge = new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.TOO_LARGE);
        try (TypedNode<Cart, Cart> node = TypedNode.start(BalsaNode.development(dir), shop);
             ClientPort port = ClientPort.on(address).serve(node).start();
             BalsaClient client = BalsaClient.of(List.of(address)).cluster("development").open();
             CommandStream<Cart, Cart> stream = client.stream(codecs, TIMEOUT)) {
            final CommandId id = new CommandId(client.openSession(TIMEOUT).orElseThrow(), 1);
            assertEquals(tooLarge, client.submit(id, new Cart(billion), codecs, TIMEOUT));
            assertEquals(tooLarge, stream.submitAsync(new Cart(billion), TIMEOUT).join());
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
                stream.submitAsync(new Cart(List.of()), TIMEOUT).join());
            assertEquals(new Cart(List.of(7)), stream.submitAsync(new Cart(List.of(7)), TIMEOUT).join().orElseThrow());
        }
    }

    @Test
    void aMachineOfBytesMayReuseItsArray() {
        final Codec<byte[]> plain = Codec.of(bytes -> bytes, bytes -> bytes);
        final byte[] reply = new byte[64]; // a session packs shorter ones into its table
        final StateMachine<byte[]> echo = (index, term, command, offset, length) -> {
            reply[0] = command.getByte(offset);
            return reply;
        };
        final byte[] reused = new byte[1];
        try (RaftNode<byte[]> node = BalsaNode.development(dir).start(ExactlyOnce.of(echo, plain));
             ClientPort port = ClientPort.on(address).serve(node, plain, plain).start()) {
            assertOwnReplies(new MachineCodecs<>(plain, plain), number -> {
                reused[0] = (byte) number;
                return reused;
            }, bytes -> bytes[0]);
        }
    }

    private <T> void assertOwnReplies(MachineCodecs<T, T> codecs, IntFunction<T> commands, ToIntFunction<T> numberOf) {
        try (BalsaClient client = BalsaClient.of(List.of(address)).cluster("development").open();
             CommandStream<T, T> stream = client.stream(codecs, TIMEOUT)) {
            assertEquals(NUMBERS, replies(number -> stream.submitAsync(commands.apply(number), TIMEOUT), numberOf));
            final long session = client.openSession(TIMEOUT).orElseThrow();
            final IntFunction<CompletableFuture<SubmitOutcome<T>>> withGaps = number -> client
                .submitAsync(new CommandId(session, 2L * number, 1), commands.apply(number), codecs, TIMEOUT);
            assertEquals(NUMBERS, replies(withGaps, numberOf), "under ids");
            assertEquals(NUMBERS, replies(withGaps, numberOf), "repeated");
        }
    }

    /** Makes the calls for all numbers before it waits for the first. */
    private static <T> List<Integer> replies(IntFunction<CompletableFuture<SubmitOutcome<T>>> call,
                                             ToIntFunction<T> numberOf) {
        final List<CompletableFuture<SubmitOutcome<T>>> outcomes = NUMBERS.stream().map(call::apply).toList();
        return outcomes.stream().map(outcome -> numberOf.applyAsInt(outcome.join().orElseThrow())).toList();
    }
}
