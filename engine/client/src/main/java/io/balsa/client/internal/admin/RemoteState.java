package io.balsa.client.internal.admin;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.raft.spi.RaftException;

/**
 * Fetches the state of a snapshot that a member holds open, a chunk at a time. It throws {@link RaftException} where
 * member or network fail, so that its reader can tell those from its own disk.
 */
final class RemoteState extends InputStream {
    /** A member that misses the close lets go by itself. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final AdminLine line;
    private final Endpoint member;
    private final long job;
    private final long maxBytes;
    private final Duration timeout;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long place;
    private boolean ended;
    private boolean closed;

    /** Waits as long as {@code timeout} for each chunk. */
    RemoteState(AdminLine line, Endpoint member, long job, long maxBytes, Duration timeout) {
        this.line = line;
        this.member = member;
        this.job = job;
        this.maxBytes = maxBytes;
        this.timeout = timeout;
    }

    @Override
    public int read() {
        return fillChunk() ? chunk.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length > 0 && !fillChunk()) {
            return -1;
        }
        final int taken = Math.min(length, chunk.remaining());
        chunk.get(target, offset, taken);
        return taken;
    }

    private boolean fillChunk() {
        if (!chunk.hasRemaining() && !ended) {
            chunk = ByteBuffer.wrap(new TimedCall(line, timeout)
                .complete(member, AdminOperations.BACKUP_CHUNK, JobRequest.of(job, place), timeout).data());
            place += chunk.remaining();
            ended = !chunk.hasRemaining();
            MessageReader.require(place <= maxBytes, "length of a backup");
        }
        return chunk.hasRemaining();
    }

    @Override
    public void close() {
        if (!closed && !Thread.currentThread().isInterrupted()) {
            closed = true;
            new TimedCall(line, timeout)
                .ask(Optional.of(member), AdminOperations.BACKUP_CLOSE, JobRequest.of(job, 0).encode(), CLOSE_TIMEOUT);
        }
    }
}
