package io.balsa.node;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.balsa.mmap.GroupDirectories;
import io.balsa.raft.RaftHost;
import io.balsa.raft.spi.GroupId;
import io.balsa.raft.spi.Threads;

/** Opens and deletes the members of a host, one call at a time for each name. Any thread. */
final class Generations {
    private final RaftHost host;
    private final GroupDirectories directories;
    /** Has the end of the call that is under way for each name. */
    private final Map<String, CompletableFuture<Void>> calls = new ConcurrentHashMap<>();

    /** Finishes the deletions that a crash has cut short. */
    Generations(RaftHost host, int hostId, Path dir) {
        this.host = host;
        directories = new GroupDirectories(dir, hostId, host::addDeleted);
        directories.recover();
    }

    /** Runs {@code opening} if this generation may start here. */
    OpenNode open(GroupId id, Supplier<OpenNode> opening) {
        return inTurn(id.name(), () -> {
            host.requirePlaceFor(id.name(), id.clusterId());
            directories.admit(id);
            return opening.get();
        });
    }

    void delete(GroupId id) {
        Threads.uninterrupted(() -> inTurn(id.name(), () -> {
            host.endForDeletion(id);
            directories.delete(id.name(), id.generation());
            return id;
        }));
    }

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
