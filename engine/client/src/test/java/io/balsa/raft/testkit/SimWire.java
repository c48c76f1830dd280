package io.balsa.raft.testkit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestHandler;
import io.balsa.aeron.internal.link.LinkAssembly;
import io.balsa.aeron.internal.link.LinkFrame;
import io.balsa.aeron.internal.link.LinkQueue;
import io.balsa.aeron.internal.link.PendingAnswer;
import io.balsa.client.internal.Wire;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries one client's messages at a rate, through the link's real queues at both ends. Behind each queue lies a buffer
 * like Aeron's, which sends all that it has taken.
 */
public final class SimWire implements Wire {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 64;
    private static final long TRANSFER_PAUSE_NS = 500_000_000;

    private final Schedule schedule;
    private final Path path;
    private final Ends ends;
    private final Map<Endpoint, Connection> connections = new HashMap<>();
    private final Map<Long, PendingAnswer> questions = new HashMap<>();
    private long lastId;

    /** Has one rate in each direction, which all its links share. */
    public static final class Path {
        private final long[] busyUntilNs = new long[2];
        private long bytesPerSecond;

        public Path(long bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        public void rate(long changed) {
            bytesPerSecond = changed;
        }

        private long crossedNs(int direction, int bytes, long nowNs) {
            busyUntilNs[direction] = Math.max(busyUntilNs[direction], nowNs) + bytes * 1_000_000_000L / bytesPerSecond;
            return busyUntilNs[direction];
        }
    }

    /** Takes the messages that have crossed the path. It adds the latency and the faults. */
    public interface Ends {
        void toPort(Endpoint port, byte[] request, RequestHandler.Reply reply);

        /** Delivers an answer. The arrival returns whether the client still wanted it. */
        void toClient(Endpoint port, BooleanSupplier arrival);

        default List<Endpoint> addressesOf(Endpoint port) {
            return List.of(port);
        }
    }

    public SimWire(Schedule schedule, Path path, Ends ends) {
        this.schedule = schedule;
        this.path = path;
        this.ends = ends;
    }

    @Override
    public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
        final long id = ++lastId;
        final PendingAnswer pending = new PendingAnswer(schedule.now());
        final Connection connection = connections.computeIfAbsent(port, Connection::new);
        questions.put(id, pending);
        connection.receivers.put(id, onAnswer);
        connection.up.queue.addQuestion(id, 1, request, pending);
        connection.up.flush();
        return new Attempt() {
            @Override
            public void giveUp() {
                pending.complete(request); // as good as cancelling, without a stack trace
                questions.remove(id);
                connection.receivers.remove(id);
            }

            @Override
            public boolean isInTransit() {
                return pending.isInTransit(schedule.now());
            }
        };
    }

    @Override
    public List<Endpoint> addressesOf(Endpoint port) {
        return ends.addressesOf(port);
    }

    @Override
    public boolean isTransferring(Endpoint port) {
        return connections.containsKey(port) && schedule.now() < connections.get(port).transfersUntilNs;
    }

    private interface Receiver {
        void onMessage(long id, byte[] message);
    }

    private final class Connection {
        private final Endpoint port;
        private final Map<Long, Consumer<byte[]>> receivers = new HashMap<>();
        private final Direction up;
        private final Direction down;
        private long transfersUntilNs;

        Connection(Endpoint port) {
            this.port = port;
            up = new Direction(0, id -> transfersUntilNs = schedule.now() + TRANSFER_PAUSE_NS, this::onQuestion);
            down = new Direction(1, this::onPartOfAnswer, this::onAnswer);
        }

        private void onQuestion(long id, byte[] request) {
            ends.toPort(port, request, new RequestHandler.Reply() {
                @Override
                public void send(byte[] answer) {
                    send(answer, new CompletableFuture<>());
                }

                @Override
                public void send(byte[] answer, CompletableFuture<?> departure) {
                    down.queue.addAnswer(id, 1, answer, departure);
                    down.flush();
                }
            });
        }

        private void onPartOfAnswer(long id) {
            if (questions.containsKey(id)) {
                transfersUntilNs = schedule.now() + TRANSFER_PAUSE_NS;
                questions.get(id).onPart(transfersUntilNs);
            }
        }

        private void onAnswer(long id, byte[] answer) {
            ends.toClient(port, () -> {
                final boolean isWanted = questions.containsKey(id);
                if (isWanted) {
                    questions.remove(id).complete(answer);
                    receivers.remove(id).accept(answer);
                }
                return isWanted;
            });
        }
    }

    private final class Direction {
        private final LinkQueue queue = new LinkQueue();
        private final int number;
        private final LinkAssembly assembly = new LinkAssembly();
        private final LongConsumer onPart;
        private final Receiver receiver;
        private int bufferedBytes;

        Direction(int number, LongConsumer onPart, Receiver receiver) {
            this.number = number;
            this.onPart = onPart;
            this.receiver = receiver;
        }

        void flush() {
            for (UnsafeBuffer next = queue.peek(); next != null && bufferedBytes < BUFFER_BYTES; next = queue.peek()) {
                final UnsafeBuffer frame = next;
                final PendingAnswer longQuestion = queue.onTaken();
                final int bytes = HEADER_BYTES + frame.capacity();
                bufferedBytes += bytes;
                schedule.at(path.crossedNs(number, bytes, schedule.now()), () -> {
                    bufferedBytes -= bytes;
                    if (longQuestion != null) {
                        longQuestion.onQuestionLeft();
                    }
                    receive(frame);
                    flush();
                });
            }
        }

        private void receive(UnsafeBuffer frame) {
            final long id = LinkFrame.id(frame, 0);
            assembly.onPart(LinkFrame.flags(frame, 0), frame, LinkFrame.HEADER, frame.capacity() - LinkFrame.HEADER)
                .ifPresentOrElse(message -> receiver.onMessage(id, message), () -> onPart.accept(id));
        }
    }
}
