package io.balsa.kv.server.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.admin.OptionNames;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.SnapshotReply;
import io.balsa.kv.server.Replica;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/**
 * Answers one connection's requests about the snapshots of the node beside it. Not for several threads.
 */
public final class SnapshotHandler implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Replica replica;
    private final ClientSnapshots shared;
    private final long requestTimeoutNs;
    /** The last snapshot that this connection asked for. */
    private Optional<Snapshot> taken = Optional.empty();
    private boolean isFetching;
    private long fetchIndex;
    private long position;

    /** Creates the handler of one connection; all connections of the node use the same {@code shared}. */
    public SnapshotHandler(Replica replica, ClientSnapshots shared, long requestTimeoutNs) {
        this.replica = replica;
        this.shared = shared;
        this.requestTimeoutNs = requestTimeoutNs;
    }

    /** Returns the reply to {@code request}. It may block until a snapshot is written. */
    public KvReply answer(Request.OfSnapshots request) {
        try {
            return switch (request) {
                case Request.OfSnapshots.Take take -> take(take.atLeast());
                case Request.OfSnapshots.Fetch asked -> piece(asked.index(), asked.offset());
                case Request.OfSnapshots.Save save -> rateLimited(() -> {
                    replica.takeSnapshot().join();
                    return KvReply.Ok.OK;
                });
                case Request.OfSnapshots.SaveInBackground save -> rateLimited(this::begin);
            };
        } catch (CompletionException e) {
            close();
            return KvReply.Failure.error(e.getCause().getMessage());
        } catch (RaftException e) {
            close();
            return KvReply.Failure.error(OptionNames.translate(String.valueOf(e.getMessage())));
        }
    }

    /** Runs {@code taking} within the rate limit on snapshots, which does not apply while the newest one is current. */
    private KvReply rateLimited(Supplier<KvReply> taking) {
        final RaftStatus status = replica.status();
        final boolean costsNothing = status.snapshots().index() == status.appliedIndex();
        if (!costsNothing && !shared.awaitTurn(System.nanoTime() + requestTimeoutNs)) {
            return new KvReply.Failure(KvReply.Code.UNAVAILABLE, "clients ask node " + status.nodeId()
                + " for more than a snapshot a second; ask another node, or later");
        }
        return taking.get();
    }

    private KvReply begin() {
        final CompletableFuture<Long> taken = replica.takeSnapshot();
        if (taken.isCompletedExceptionally()) {
            taken.join();
        }
        return new KvReply.Text("Background saving started");
    }

    private KvReply take(long atLeast) {
        final long deadlineNs = System.nanoTime() + requestTimeoutNs;
        RaftStatus status = replica.status();
        while (status.appliedIndex() < atLeast) {
            if (System.nanoTime() >= deadlineNs || Thread.currentThread().isInterrupted()) {
                return new KvReply.Failure(KvReply.Code.UNAVAILABLE, "node " + status.nodeId()
                    + " shows entries up to " + status.appliedIndex() + " and not yet " + atLeast
                    + "; ask another node, or later");
            }
            LockSupport.parkNanos(POLL_NS);
            status = replica.status();
        }
        if (status.appliedIndex() == 0) {
            return new KvReply.Failure(KvReply.Code.UNAVAILABLE, "node " + status.nodeId()
                + " has applied no entry yet, so it cannot take a snapshot; ask another node, or later");
        }
        return rateLimited(this::take);
    }

    private KvReply take() {
        final long index = replica.takeSnapshot().join();
        taken = replica.snapshots().newest().filter(newest -> newest.index() >= index);
        return taken.map(this::described).orElseThrow(() -> new RaftException("the snapshot of entry " + index
            + " is gone; look at this node's messages"));
    }

    private KvReply described(Snapshot snapshot) {
        final RaftStatus status = replica.status();
        final TreeSet<Integer> members = new TreeSet<>(List.of(status.nodeId()));
        status.peers().forEach(peer -> members.add(peer.nodeId()));
        return new SnapshotReply(snapshot, status.clusterId(), members,
            replica.snapshots().membersOf(snapshot)).words();
    }

    private KvReply piece(long index, long offset) {
        if (offset == 0) {
            open(index);
        }
        if (!isFetching || index != fetchIndex || offset != position) {
            return KvReply.Failure.error("a snapshot is fetched in order, from offset 0 and on one connection; begin "
                + "again");
        }
        final byte[] piece = await(shared.downloads().chunk(this, offset));
        position += piece.length;
        if (piece.length == 0) {
            close();
        }
        return new KvReply.Bulk(piece);
    }

    private void open(long index) {
        close();
        final Snapshot snapshot = taken.or(() -> replica.snapshots().newest()).filter(one -> one.index() == index)
            .orElseThrow(() -> new RaftException("there is no snapshot of entry " + index
                + " here; ask for one with BALSA.SNAPSHOT first"));
        await(shared.downloads().begin(this, () -> completedFuture(replica.snapshots().open(snapshot)), in -> in));
        isFetching = true;
        fetchIndex = index;
        position = 0;
    }

    /**
     * Waits for {@code step}, and rethrows its failure unwrapped, so that an OutOfMemoryError does not become a reply.
     */
    private static <T> T await(CompletableFuture<T> step) {
        try {
            return step.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        if (isFetching) {
            shared.downloads().close(this);
            isFetching = false;
        }
    }
}
