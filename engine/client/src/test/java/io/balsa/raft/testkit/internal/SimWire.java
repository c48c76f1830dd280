package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.caller.Wire;

/**
 * Carries one client's messages at a rate, through a queue at each end. As the link's queue does, it sends in parts and
 * drops a message whose future is done. Behind it lies a buffer like Aeron's, which sends all that it has taken.
 */
public final class SimWire implements Wire {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 80;
    private static final int PART_BYTES = 8144;
    private static final long TRANSFER_PAUSE_NS = 500_000_000;

    private final Schedule schedule;
    private final Path path;
    private final Ends ends;
    private final Map<Endpoint, Connection> connections = new HashMap<>();
    private final Map<Long, Message> questions = new HashMap<>();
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
        final Message question = new Message(id, request, new CompletableFuture<>());
        final Connection connection = connections.computeIfAbsent(port, Connection::new);
        questions.put(id, question);
        connection.receivers.put(id, onAnswer);
        connection.up.queue.add(question);
        connection.up.flush();
        return new Attempt() {
            @Override
            public void giveUp() {
                question.departure.complete(null);
                questions.remove(id);
                connection.receivers.remove(id);
            }

            @Override
            public boolean isInTransit() {
                return questions.containsKey(id)
                    && (!question.departure.isDone() || schedule.now() < question.answerArrivesUntilNs);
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

    private static final class Message {
        private final long id;
        private final byte[] bytes;
        /** Done once the message is sent or given up. A long question counts as sent when it has arrived. */
        private final CompletableFuture<?> departure;
        private int sentBytes;
        private long answerArrivesUntilNs;

        Message(long id, byte[] bytes, CompletableFuture<?> departure) {
            this.id = id;
            this.bytes = bytes;
            this.departure = departure;
        }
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
                    down.queue.add(new Message(id, answer, departure));
                    down.flush();
                }
            });
        }

        private void onPartOfAnswer(long id) {
            if (questions.containsKey(id)) {
                transfersUntilNs = schedule.now() + TRANSFER_PAUSE_NS;
                questions.get(id).answerArrivesUntilNs = transfersUntilNs;
            }
        }

        private void onAnswer(long id, byte[] answer) {
            ends.toClient(port, () -> {
                final boolean isWanted = questions.containsKey(id);
                if (isWanted) {
                    questions.remove(id);
                    receivers.remove(id).accept(answer);
                }
                return isWanted;
            });
        }
    }

    private final class Direction {
        private final Queue<Message> queue = new ArrayDeque<>();
        private final int number;
        private final LongConsumer onPart;
        private final Receiver receiver;
        private int bufferedBytes;

        Direction(int number, LongConsumer onPart, Receiver receiver) {
            this.number = number;
            this.onPart = onPart;
            this.receiver = receiver;
        }

        void flush() {
            while (!queue.isEmpty() && bufferedBytes < BUFFER_BYTES) {
                if (queue.element().departure.isDone()) {
                    queue.remove();
                } else {
                    sendPart(queue.element());
                }
            }
        }

        private void sendPart(Message message) {
            final int length = Math.min(PART_BYTES, message.bytes.length - message.sentBytes);
            message.sentBytes += length;
            final boolean isLast = message.sentBytes == message.bytes.length;
            final boolean isLongQuestion = number == 0 && message.bytes.length > PART_BYTES;
            if (isLast) {
                queue.remove();
                if (!isLongQuestion) {
                    message.departure.complete(null);
                }
            }
            bufferedBytes += HEADER_BYTES + length;
            schedule.at(path.crossedNs(number, HEADER_BYTES + length, schedule.now()), () -> {
                bufferedBytes -= HEADER_BYTES + length;
                if (isLast) {
                    message.departure.complete(null);
                    receiver.onMessage(message.id, message.bytes.clone());
                } else {
                    onPart.accept(message.id);
                }
                flush();
            });
        }
    }
}
