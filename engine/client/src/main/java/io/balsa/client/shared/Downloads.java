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

import io.balsa.raft.spi.Causes;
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
    /** Each holds a chunk, and a file that keeps its room on the disk after newer snapshots have replaced it. */
    public static final int MAX_OPEN = 4;
    /** A snapshot is closed once its client has asked for nothing for so long. */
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
        /** Runs work that may wait, or throws {@link RaftException} when too much waits already. */
        <T> CompletableFuture<T> aside(Supplier<T> work);

        /** Runs a short task later. */
        void after(Duration delay, Runnable task);
    }

    /**
     * Holds what differs between the protocols: the size of a chunk, and the messages of failures.
     *
     * @param noPlace    when {@link #MAX_OPEN} are under way
     * @param closed     when the snapshot is open no more
     * @param unreadable makes a message of the disk's error
     */
    public record Protocol(int chunkBytes, String noPlace, String closed, UnaryOperator<String> unreadable) {
    }

    private static final class Download {
        private final InputStream state;
        /** The last chunk is kept, since its answer may be lost. */
        private CompletableFuture<byte[]> chunk = completedFuture(new byte[0]);
        private long chunkPlace;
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

    /** Has a snapshot taken and opened, unless there is no place for it. */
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
            if (download.chunk.isDone() && ++download.idlePolls > IDLE_POLLS) { // a slow disk is no silent client
                close(key);
            }
        });
        pollLater();
    }

    /** Returns the chunk that begins here: the last one again, or the one after it. An empty chunk is the end. */
    public synchronized CompletableFuture<byte[]> chunk(K key, long place) {
        final Download download = open.get(key);
        if (download == null) {
            return failedFuture(new RaftException(protocol.closed()));
        }
        download.idlePolls = 0;
        if (download.chunk.state() == CompletableFuture.State.SUCCESS
            && place == download.chunkPlace + download.chunk.resultNow().length) {
            download.chunk = scheduler.aside(() -> read(download.state)); // first, since it may throw
            download.chunkPlace = place;
        }
        return place == download.chunkPlace ? download.chunk
            : failedFuture(new RaftException("byte " + place + " is out of turn; begin again"));
    }

    private byte[] read(InputStream state) {
        try {
            return state.readNBytes(protocol.chunkBytes());
        } catch (IOException e) {
            throw new RaftException(protocol.unreadable().apply(Causes.of(e)), e);
        }
    }

    /** Frees a place at once, and closes its snapshot when the chunk under way is read. */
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
