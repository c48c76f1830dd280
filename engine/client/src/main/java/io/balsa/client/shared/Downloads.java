package io.balsa.client.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the snapshots that clients fetch from one member, at a client port or over RESP. Each stays readable to its
 * end, however many newer ones are taken. Any thread may call it, and no call waits for the disk.
 *
 * @param <K> identifies a download
 */
@NullMarked
public final class Downloads<K> {
    /** The number of slots. Each download holds a chunk in memory, and keeps its snapshot's disk space in use. */
    public static final int MAX_OPEN = 4;
    /** A snapshot is closed once its client has asked for nothing for this long. */
    public static final Duration IDLE = Duration.ofMinutes(1);
    private static final int IDLE_POLLS = 12;

    private final Scheduler scheduler;
    private final Protocol protocol;
    private final Map<K, Download> open = new HashMap<>();
    /** The downloads whose snapshots are being taken. */
    private final Set<K> reserved = new HashSet<>();
    private boolean isPolling;
    private boolean isClosed;

    /** Runs work off the caller's thread. */
    public interface Scheduler {
        /** Runs work that may block, or throws {@link RaftException} if too much work is queued. */
        <T> CompletableFuture<T> aside(Supplier<T> work);

        /** Runs a short task later. */
        void after(Duration delay, Runnable task);
    }

    /**
     * Holds what differs between the protocols: the size of a chunk, and the messages of failures.
     *
     * @param noPlace the message when {@link #MAX_OPEN} downloads are under way
     * @param closed the message when the snapshot is no longer open
     * @param unreadable makes a message of the disk's error
     */
    public record Protocol(int chunkBytes, String noPlace, String closed, UnaryOperator<String> unreadable) {
    }

    private static final class Download {
        private final InputStream state;
        /** The last chunk is kept, since its answer may be lost. */
        private CompletableFuture<byte[]> chunk = completedFuture(new byte[0]);
        private long chunkOffset;
        private int idlePolls;

        Download(InputStream state) {
            this.state = state;
        }

        boolean close() {
            try {
                state.close();
                return true;
            } catch (IOException e) {
                return false; // it was only read
            }
        }
    }

    public Downloads(Scheduler scheduler, Protocol protocol) {
        this.scheduler = scheduler;
        this.protocol = protocol;
    }

    /**
     * Reserves a slot, then takes a snapshot and opens it. The future fails if no slot is free, or {@code key} has one.
     */
    public <S> CompletableFuture<S> begin(K key, Supplier<CompletableFuture<S>> take, Function<S, InputStream> state) {
        if (!reserve(key)) {
            return failedFuture(new RaftException(protocol.noPlace()));
        }
        return completedFuture(take).thenCompose(Supplier::get)
            .whenComplete((taken, thrown) -> onTaken(key, thrown == null ? new Download(state.apply(taken)) : null));
    }

    private synchronized boolean reserve(K key) {
        return open.size() + reserved.size() < MAX_OPEN && !open.containsKey(key) && reserved.add(key);
    }

    private synchronized void onTaken(K key, @Nullable Download download) {
        reserved.remove(key);
        if (download == null) {
            return;
        }
        if (isClosed) {
            download.close();
            return;
        }
        open.put(key, download);
        pollLater();
    }

    private synchronized void pollLater() {
        if (!isPolling && !open.isEmpty()) {
            scheduler.after(IDLE.dividedBy(IDLE_POLLS), this::closeIdle);
            isPolling = true;
        }
    }

    private synchronized void closeIdle() {
        isPolling = false;
        Map.copyOf(open).forEach((key, download) -> {
            if (download.chunk.isDone() && ++download.idlePolls > IDLE_POLLS) { // disk waits do not count
                close(key);
            }
        });
        pollLater();
    }

    /** Returns the chunk at {@code offset}, which must be the last one or the next. An empty chunk is the end. */
    public synchronized CompletableFuture<byte[]> chunk(K key, long offset) {
        final Download download = open.get(key);
        if (download == null) {
            return failedFuture(new RaftException(protocol.closed()));
        }
        download.idlePolls = 0;
        if (download.chunk.state() == CompletableFuture.State.SUCCESS
            && offset == download.chunkOffset + download.chunk.resultNow().length) {
            download.chunk = scheduler.aside(() -> read(download.state)); // first, since it may throw
            download.chunkOffset = offset;
        }
        return offset == download.chunkOffset ? download.chunk
            : failedFuture(new RaftException("byte " + offset + " is out of turn; begin again"));
    }

    private byte[] read(InputStream state) {
        try {
            return state.readNBytes(protocol.chunkBytes());
        } catch (IOException e) {
            throw new RaftException(protocol.unreadable().apply(Causes.of(e)), e);
        }
    }

    /** Frees the slot at once, and closes its snapshot when the chunk under way is read. */
    @SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
    public synchronized void close(K key) {
        final Download download = open.remove(key);
        if (download != null) {
            download.chunk.whenComplete((bytes, thrown) -> closeAside(download));
        }
    }

    /** Closes all snapshots, also those that are still being taken. */
    public synchronized void closeAll() {
        isClosed = true;
        List.copyOf(open.keySet()).forEach(this::close);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
    private void closeAside(Download download) {
        try {
            scheduler.aside(download::close); // the last close of a deleted file frees its blocks, which takes time
        } catch (RaftException tooMuchWaits) {
            download.close();
        }
    }
}
