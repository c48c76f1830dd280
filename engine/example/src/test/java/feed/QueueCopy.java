package feed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

import io.balsa.raft.Feed;
import io.balsa.typed.TypedNode;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.TailerDirection;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;

/**
 * Copies a group's commands into an ordinary Chronicle Queue, each once, also across crashes. One thread uses it.
 *
 * <p>A document holds a command behind its position in the feed. The queue shows a document whole or not at all, so its
 * last document says where to go on. A power failure may take the queue's end, which is then copied again: a tailer
 * that must outlast that keeps the last position's index, and passes over the documents up to it.
 *
 * <p>Only commands store a position. In a quiet group whose machine is told the time, the log may move past the last
 * of them, and the next start finds the feed gone. Such a service also writes documents with a position alone.
 */
final class QueueCopy<C> implements AutoCloseable {
    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final BiConsumer<C, WireOut> writer;
    private Feed.Position position;

    /** Opens or creates the queue. {@code writer} adds a command to a document; {@code clock} rolls the files. */
    QueueCopy(Path dir, TimeProvider clock, BiConsumer<C, WireOut> writer) {
        this.writer = writer;
        // A writer that was killed leaves its lock, which the next one takes over after this time.
        queue = ChronicleQueue.singleBuilder(dir).timeProvider(clock).timeoutMS(1_000).build();
        appender = queue.createAppender();
        try (ExcerptTailer tailer = queue.createTailer().direction(TailerDirection.BACKWARD).toEnd();
            DocumentContext last = tailer.readingDocument()) {
            position = last.isPresent() ? readPosition(last.wire()) : Feed.Position.START;
        }
    }

    /** Reads the beginning of a document. The command follows. */
    static Feed.Position readPosition(WireIn document) {
        return new Feed.Position(document.read("cluster").int64(), document.read("index").int64(),
            document.read("term").int64());
    }

    /** Copies one batch, waiting up to {@code timeout}. Each call, also after an exception, may ask any member. */
    void copyFrom(TypedNode<C, ?> node, Duration timeout) {
        switch (node.feed(position, 1 << 20, timeout)) {
            case Feed.Batch<C> batch -> {
                store(batch.entries(), batch.next());
                position = batch.next();
            }
            case Feed.Gone<C> gone -> throw new IllegalStateException("the copy would have a gap: " + gone.reason());
        }
    }

    private void store(List<Feed.Entry<C>> entries, Feed.Position next) {
        for (final Feed.Entry<C> entry : entries) {
            if (entry instanceof Feed.Command<C>(long index, long term, C command)) {
                appender.writeDocument(document -> {
                    document.write("cluster").int64(next.clusterId()).write("index").int64(index)
                        .write("term").int64(term);
                    writer.accept(command, document);
                });
                position = new Feed.Position(next.clusterId(), index, term); // the next document may throw
            }
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
