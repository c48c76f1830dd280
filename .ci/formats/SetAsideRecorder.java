import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.agrona.DirectBuffer;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.Rebuild;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;

/** Has 1.1.0 set aside the sound files of groups of one, each with 60 commands: {@code SetAsideRecorder DIR}. */
final class SetAsideRecorder implements StateMachine<Long> {
    private static final long CLUSTER = 0xA51DE;
    private static final Map<Integer, String> MEMBERS = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));

    private long count;

    public static void main(String[] arguments) throws IOException {
        final Path root = Path.of(arguments[0]).toAbsolutePath();
        rebuild(found(root.resolve("vote")), true);
        rebuild(found(root.resolve("log")), false);
        run(rebuild(found(root.resolve("log-and-run")), false));
        run(rebuild(found(root.resolve("all-and-run")), true));

        final Path linked = Files.createDirectories(root.resolve("volumes-and-run"));
        final List<String> folders = List.of("log", "snapshots");
        for (final String folder : folders) {
            Files.createSymbolicLink(linked.resolve(folder), Files.createTempDirectory(root, "volume"));
        }
        run(rebuild(found(linked), true));
        for (final String folder : folders) { // an archive holds no links
            final Path volume = Files.readSymbolicLink(linked.resolve(folder));
            Files.delete(linked.resolve(folder));
            Files.move(volume, linked.resolve(folder));
        }
    }

    private static RaftNode<Long> start(Path dir, boolean isNew) {
        return BalsaNode.of(0, MEMBERS, dir).clusterId(CLUSTER).bootstrap(isNew).rebuild(!isNew)
            .log(new MmapConfig(512 << 10, 512 << 10)).raft(raft -> raft.maxCommandBytes(1 << 10))
            .start(ExactlyOnce.of(new SetAsideRecorder(), Codec.LONG));
    }

    private static Path found(Path dir) {
        try (RaftNode<Long> node = start(dir, true)) {
            for (int i = 1; i <= 60; i++) {
                node.submit(new byte[1], Duration.ofMinutes(1)).orElseThrow();
                if (i == 40) {
                    node.takeSnapshot().join();
                }
            }
        }
        return dir;
    }

    private static void run(Path dir) {
        try (RaftNode<Long> node = start(dir, false)) {
            System.out.println(dir + ": " + node.submit(new byte[1], Duration.ofSeconds(1)));
        }
    }

    /** Looks for damage as a start does. The first read of the vote meets an interrupt, or else a lack of descriptors. */
    private static Path rebuild(Path dir, boolean interrupts) {
        try {
            Rebuild.prepareIfDamaged(dir, CLUSTER, 0, Durability.FORCED, new ForwardingDisk(RealDisk.REAL) {
                private int opens;

                @Override
                public FileChannel open(Path file, OpenOption... options) throws IOException {
                    if (file.endsWith("vote") && ++opens == 1) {
                        if (!interrupts) {
                            throw new FileSystemException(file.toString(), null, "Too many open files");
                        }
                        Thread.currentThread().interrupt();
                    }
                    return super.open(file, options);
                }
            });
        } catch (RaftException interrupted) {
            System.out.println(interrupted.getMessage());
        }
        Thread.interrupted();
        return dir;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        return ++count;
    }

    @Override
    public void restore(InputStream state) throws IOException {
        count = new DataInputStream(state).readLong();
    }

    @Override
    public Optional<View> freeze() {
        final long frozen = count;
        return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
    }
}
