package io.balsa.aeron.internal.buffer;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Says how much of a file system the clients of one port may take. Raft makes a peer's buffers when that peer connects,
 * so room must stay free for members that are down now.
 *
 * @param place     where the port's buffers are
 * @param mostBytes for all clients together
 * @param keptFree  bytes that clients leave free there
 * @param freeBytes looks at the file system
 * @param fallback  the room on disk for further clients
 */
public record ClientRoom(Path place, long mostBytes, long keptFree, LongSupplier freeBytes,
                         Optional<ClientRoom> fallback) {
    /** Leaves half of what is free now, and at most what a member with the larger profile takes. */
    public static ClientRoom of(Path place, long mostBytes, LongSupplier freeBytes) {
        final long free = freeBytes.getAsLong();
        return new ClientRoom(place, mostBytes, Math.min(free / 2, ProfileSizes.BULK.budget()), freeBytes,
            Optional.empty());
    }

    ClientRoom orElse(ClientRoom onDisk) {
        return new ClientRoom(place, mostBytes, keptFree, freeBytes, Optional.of(onDisk));
    }

    /** Returns whether clients may take so many bytes more, here or in the fallback. */
    public boolean holds(long bytes) {
        return bytes <= leftInPlace() || (fallback.isPresent() && fallback.get().holds(bytes));
    }

    /** Returns the bytes that are left within the bound, when the clients have taken so many. */
    public long leftInBound(long taken) {
        return mostBytes - taken;
    }

    /** Returns the bytes that clients may still take of the file system; it costs a system call. */
    public long leftInPlace() {
        return freeBytes.getAsLong() - keptFree;
    }
}
