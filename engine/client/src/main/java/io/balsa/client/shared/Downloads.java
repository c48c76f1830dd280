package io.balsa.client.shared;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.client.internal.admin.AdministeredMember;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/** Holds the snapshots that clients fetch from one member, each as one open stream. Any thread. */
public final class Downloads {
    /** Each holds a file, which keeps its room on the disk after newer snapshots have replaced it. */
    public static final int MOST = 4;
    public static final int CHUNK_BYTES = 256 << 10;
    /** A snapshot is closed after one such span, or two, in which its client asked for nothing. */
    public static final Duration IDLE = Duration.ofMinutes(1);

    private final AdministeredMember member;
    private final Map<Long, Download> open = new HashMap<>();
    /** The jobs whose snapshots are being taken. */
    private final Set<Long> reserved = new HashSet<>();
    private boolean isClosed;

    private static final class Download {
        private final OpenSnapshot snapshot;
        /** The last chunk is kept, since its answer may be lost. */
        private CompletableFuture<byte[]> chunk = CompletableFuture.completedFuture(new byte[0]);
        private long chunkPlace;
        private boolean asked = true;

        Download(OpenSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        byte[] read() {
            try {
                return snapshot.state().readNBytes(CHUNK_BYTES);
            } catch (IOException e) {
                throw new RaftException("its snapshot cannot be read: " + Causes.of(e) + "; check the disk", e);
            }
        }
    }

    public Downloads(AdministeredMember member) {
        this.member = member;
    }

    /** Has a snapshot taken and opened, unless there is no place for it. */
    public CompletableFuture<OpenSnapshot> begin(long job, Supplier<CompletableFuture<OpenSnapshot>> take) {
        if (!reserve(job)) {
            return CompletableFuture.failedFuture(
                new RaftException(MOST + " clients fetch a backup of it already; ask again when one is done"));
        }
        return CompletableFuture.completedFuture(take).thenCompose(Supplier::get)
            .whenComplete((snapshot, thrown) -> onTaken(job, thrown == null ? snapshot : null));
    }

    private synchronized boolean reserve(long job) {
        return open.size() + reserved.size() < MOST && !open.containsKey(job) && reserved.add(job);
    }

    private synchronized void onTaken(long job, @Nullable OpenSnapshot snapshot) {
        reserved.remove(job);
        if (snapshot == null) {
            return;
        }
        if (isClosed) {
            snapshot.close();
            return;
        }
        final Download download = new Download(snapshot);
        open.put(job, download);
        closeWhenIdle(job, download);
    }

    private synchronized void closeWhenIdle(long job, Download download) {
        if (!download.equals(open.get(job))) {
            return;
        }
        if (download.asked || !download.chunk.isDone()) {
            download.asked = false;
            member.after(IDLE, () -> closeWhenIdle(job, download));
        } else {
            close(job);
        }
    }

    /** Returns the chunk that begins here: the last one again, or the one after it. */
    public synchronized CompletableFuture<byte[]> chunk(long job, long place) {
        final Download download = open.get(job);
        if (download == null) {
            return CompletableFuture.failedFuture(new RaftException("it holds that snapshot open no more, after a"
                + " restart or a minute of silence; begin again"));
        }
        download.asked = true;
        if (download.chunk.state() == CompletableFuture.State.SUCCESS
            && place == download.chunkPlace + download.chunk.resultNow().length) {
            download.chunk = member.aside(download::read); // first, since it throws when too much work waits
            download.chunkPlace = place;
        }
        return place == download.chunkPlace ? download.chunk
            : CompletableFuture.failedFuture(new RaftException("byte " + place + " is out of turn; begin again"));
    }

    /** Closes a snapshot, once the chunk under way is read. */
    @SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
    public synchronized void close(long job) {
        final Download download = open.remove(job);
        if (download != null) {
            download.chunk.whenComplete((bytes, thrown) -> closeAside(download.snapshot));
        }
    }

    /** Closes all snapshots, also those that are still being taken. */
    public synchronized void closeAll() {
        isClosed = true;
        member.dropDelayed();
        List.copyOf(open.keySet()).forEach(this::close);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
    private void closeAside(OpenSnapshot snapshot) {
        try {
            member.aside(() -> {
                snapshot.close(); // the last close of a deleted file frees its blocks, which takes time
                return true;
            });
        } catch (RaftException tooMuchWaits) {
            snapshot.close();
        }
    }
}
