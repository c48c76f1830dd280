package io.balsa.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.balsa.mmap.shared.GroupFolder;
import io.balsa.mmap.shared.tools.GroupDirectories;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.member.RaftHost;

/**
 * Lists, opens and deletes the {@linkplain BalsaNode#generation generations} of a host's groups, one call at a time for
 * each group name. Any thread may call it.
 */
final class Generations {
    private final RaftHost host;
    private final GroupDirectories directories;
    /** Maps a group's name to a future that completes when the last queued call for that name ends. */
    private final Map<String, CompletableFuture<Void>> calls = new ConcurrentHashMap<>();

    /**
     * Finishes the deletions in {@code dir} that a crash has interrupted, and reports deleted groups to {@code host}.
     */
    Generations(RaftHost host, int hostId, Path dir) {
        this.host = host;
        directories = new GroupDirectories(dir, hostId, host::addDeleted);
        directories.recover();
    }

    /** Returns the sorted names of all that lies in the host's directory. */
    List<String> names() {
        return directories.names();
    }

    /** Reads a group's directory. Returns empty if it holds no member, a deleted one, or half of a restore. */
    Optional<GroupFolder> inspect(String name) {
        return Threads.uninterrupted(() -> inTurn(name, () -> directories.inspect(name)))
            .filter(folder -> folder.isConfirmed() || !name.endsWith(NewDirectories.UNFINISHED));
    }

    /**
     * Records the generation before it runs {@code opening}. It throws instead if the name or the cluster id is in use
     * on the host, the host has stopped, the generation or its cluster id is deleted, or the directory holds another
     * generation.
     */
    OpenNode open(GroupId id, Supplier<OpenNode> opening) {
        return inTurn(id.name(), () -> {
            host.requirePlaceFor(id.name(), id.clusterId());
            directories.admit(id);
            return opening.get();
        });
    }

    /**
     * Stops the group's member and durably deletes its directory, if they have the generation of {@code id} or an
     * earlier one. Those generations cannot start here again. The call blocks until it is done.
     */
    void delete(GroupId id) {
        Threads.uninterrupted(() -> inTurn(id.name(), () -> {
            host.endForDeletion(id);
            directories.delete(id.name(), id.generation());
            return id;
        }));
    }

    /** Runs {@code call} after all earlier calls for {@code name}. The wait has no timeout, and ignores interrupts. */
    private <T> T inTurn(String name, Supplier<T> call) {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final CompletableFuture<Void> earlier = calls.put(name, end);
        try {
            if (earlier != null) {
                earlier.join();
            }
            return call.get();
        } finally {
            calls.remove(name, end);
            end.complete(null);
        }
    }
}
