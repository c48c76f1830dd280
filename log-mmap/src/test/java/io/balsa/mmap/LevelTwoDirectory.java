package io.balsa.mmap;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.VoteStore;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes a directory of a group whose log says who belongs to it. Each record is forced before the next is written. */
final class LevelTwoDirectory {
    static final Identity IDENTITY = new Identity(0xC105, 4, 0x5704E, Standing.JOINING);
    static final Membership LEARNING = Membership.of(2, List.of(
        new Member(1, true, false, true, 0x51, "10.0.0.1:9000", 0),
        new Member(2, true, false, true, Membership.ANY_STORE, "b.example:9000", 0),
        new Member(3, true, false, false, 0x53, "", 0),
        new Member(4, false, false, true, 0x5704E, "10.0.0.4:9000", 0)));
    static final Membership JOINT = Membership.of(2, List.of(
        new Member(1, true, true, false, 0x51, "10.0.0.1:9000", 0),
        new Member(2, true, true, false, 0x52, "b.example:9000", 0),
        new Member(3, false, true, false, 0x53, "", 0),
        new Member(4, true, false, false, 0x5704E, "10.0.0.4:9000", 0)));

    private LevelTwoDirectory() {
    }

    static void write(Path dir) {
        MmapStorage.format(dir, IDENTITY);
        Directories.use(dir, storage -> {
            final RaftLog log = storage.log();
            append(log, 1, RaftLog.NO_OP, new byte[0]);
            append(log, 1, RaftLog.CONFIGURATION, LEARNING.encode());
            append(log, 1, RaftLog.COMMAND, "command".getBytes(StandardCharsets.UTF_8));
            append(log, 2, RaftLog.CONFIGURATION, JOINT.encode());
            storage.votes().promote(2, VoteStore.NOBODY);
            storage.snapshots().save(3, 1, 0xD16E57, new Membership.Entry(2, LEARNING),
                out -> out.write("state at 3".getBytes(StandardCharsets.UTF_8)));
        });
    }

    private static void append(RaftLog log, long term, byte kind, byte[] bytes) {
        log.append(term, kind, new UnsafeBuffer(bytes), 0, bytes.length);
        Directories.awaitPersisted(log, log.lastIndex());
    }
}
