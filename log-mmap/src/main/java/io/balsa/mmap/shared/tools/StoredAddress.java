package io.balsa.mmap.shared.tools;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.directory.MembersFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.shared.JointMove;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/** Reads a member's address from a directory that may be damaged or in use. It reads all the log and writes nothing. */
@NullMarked
public final class StoredAddress {
    private StoredAddress() {
    }

    /**
     * Returns the address of member {@code id} in the newest membership, or else the one that a rebuild has kept. It is
     * empty if the directory names none or cannot be read; a start reports both.
     */
    public static Optional<String> of(int id, Path dir, Optional<StateMark> mark) {
        try {
            final Map<Integer, String> addresses = MmapStorage.isEmpty(dir) ? Map.of()
                : GuardedRebuild.membersIn(dir, mark).map(JointMove::addressesIn)
                    .orElseGet(() -> MembersFile.addresses(dir, RealDisk.REAL));
            return Optional.ofNullable(addresses.get(id)).filter(address -> !address.isEmpty());
        } catch (RaftException unreadable) {
            return Optional.empty();
        }
    }
}
