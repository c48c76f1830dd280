package io.balsa.client.internal.port;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.Ticket;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;

/**
 * Passes sample requests through a throw-away {@link Dispatcher}, so that the JVM loads and links a port's code. A
 * follower often gets its first request during a failover, which would wait for that. The samples reach no socket, no
 * real member and no code of the program.
 */
public final class PortWarmUp {
    private static final String NAME = "sample";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private PortWarmUp() {
    }

    /** Warms up on the calling thread at the JVM's first call, unless {@code balsa.warmUp} is false. */
    public static void runOnce() {
        if (!"false".equalsIgnoreCase(System.getProperty("balsa.warmUp")) && !HAS_BEGUN.getAndSet(true)) {
            answerSamples();
        }
    }

    /** Returns the encoded answers to a stream's command, a single command and a query. */
    static List<byte[]> answerSamples() {
        final SampleMember member = new SampleMember();
        final ServedGroup group = new ServedGroup(NAME, 1, TIMEOUT, member::leadership, false, () -> 0, () -> 0);
        CommandHandler.serve(group, member, Codec.LONG, Codec.LONG);
        new QueryHandler(group, member, Runnable::run).add(NAME, Codec.LONG, Codec.LONG, question -> question);
        final Dispatcher dispatcher = new Dispatcher(List.of(group));
        final byte[] value = new byte[Long.BYTES];
        final byte[] batch = StreamMessages.batch(new StreamMessages.Batch(new CommandId(1, 1), List.of(value)));
        final byte[] query = QueryMessages.query(new QueryMessages.Asked(NAME, Reading.LEADER, value));
        final Answers answers = new Answers(new ArrayList<>());
        for (final byte[] request : List.of(request(1, PortOperation.SUBMIT, batch),
            request(2, PortOperation.SUBMIT_ONCE, batch), request(3, PortOperation.QUERY, query))) {
            dispatcher.onRequest(ClientGrant.WITHOUT_KEYS, request, answers);
            dispatcher.afterSending();
        }
        return answers.sent;
    }

    private static byte[] request(long number, PortOperation operation, byte[] body) {
        return new PortRequest(operation.number(), NAME, OptionalLong.empty(), 0, body,
            new Ticket(1, number, TIMEOUT.toNanos())).encode();
    }

    private record Answers(List<byte[]> sent) implements RequestHandler.Reply {
        @Override
        public void send(byte[] answer) {
            sent.add(answer);
        }

        @Override
        public Optional<?> connection() {
            return Optional.of(NAME);
        }
    }

    /** Leads a group of one, and answers at once. */
    private static final class SampleMember implements LocalMember<Long> {
        private final RaftConfig config = RaftConfig.builder(0, Set.of(0)).build();

        @Override
        public RaftConfig config() {
            return config;
        }

        @Override
        public Leadership leadership() {
            return new Leadership(0, 1, 0, "", Levels.newest());
        }

        @Override
        public <T> CompletableFuture<LookOutcome<T>> look(Supplier<T> function, Reading reading) {
            return completedFuture(new LookOutcome.Seen<>(1, function.get()));
        }

        @Override
        public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
            throw new UnsupportedOperationException("no sample opens a session");
        }

        @Override
        public int streamWindow() {
            return 1;
        }

        @Override
        public List<CompletableFuture<SubmitOutcome<Long>>> submit(CommandId first, PortBatch<Long> batch,
                                                                   Duration timeout) {
            batch.receiver().onReply(first.sequence(), 1, 0L);
            return List.of(completedFuture(new SubmitOutcome.Applied<>(1, 0L)));
        }

        @Override
        public CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout) {
            throw new UnsupportedOperationException("no sample reads the feed");
        }
    }
}
