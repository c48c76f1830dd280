package io.balsa.mmap;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;

/** Holds the programs that tests run on a directory in a second process. */
public final class ChildJvm {
    private static final String WRITER = "writer";

    private ChildJvm() {
    }

    /** Describes a JVM that runs a program on the directory. Its stderr stays out of its output. */
    public static Launch of(Class<?> main, Path dir, String... options) {
        return Jvm.withFlags(main, Stream.concat(Stream.of("-Xmx256m"), Stream.of(options)).toArray(String[]::new))
            .with(dir).errorsTo(Redirect.DISCARD);
    }

    static Launch of(Class<?> main, Path dir, MmapConfig.Writer writer) {
        return of(main, dir, "-D" + WRITER + "=" + writer);
    }

    /** In the child: a small log with the writer that it was started with. */
    private static MmapConfig small() {
        return Directories.PACKED.withWriter(MmapConfig.Writer.valueOf(System.getProperty(WRITER)));
    }

    /** Opens the directory and says how that went, in one line. */
    public static final class Opener {
        private Opener() {
        }

        public static void main(String[] args) {
            try (MmapStorage storage = MmapStorage.open(Path.of(args[0]), Directories.SMALL)) {
                System.out.println("opened " + storage.boot());
            } catch (RuntimeException e) {
                System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
            }
        }
    }

    /** Appends on a disk where a segment takes no space before it is written to, until the log is over. */
    static final class OnUnallocatedSegments {
        private OnUnallocatedSegments() {
        }

        public static void main(String[] args) {
            final MmapStorage storage = MmapStorage.open(Path.of(args[0]), small(), new SparseDisk());
            final RaftLog log = storage.log();
            try {
                while (true) {
                    Poll.await("the log has room or fails", () -> {
                        log.pollPersisted((index, term) -> System.out.println("durable " + index));
                        return log.roomFor(10_000) == RaftLog.Room.YES;
                    });
                    Directories.append(log, 1, 10_000);
                }
            } catch (RaftException e) {
                System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
                storage.close();
                System.out.println("closed");
            }
        }
    }

    /** Promises space without having it. */
    private static final class SparseDisk extends PlainDisk {
        @Override
        public long usableBytes(Path file) {
            return Long.MAX_VALUE;
        }

        @Override
        public void preallocate(Path file, long bytes) throws IOException {
            try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
                sparse.setLength(bytes);
            }
        }
    }

    /** Fills the volume that a log lies on, and says what becomes of the log. */
    static final class OnAFullVolume {
        private static final int LENGTH = 300;

        private OnAFullVolume() {
        }

        public static void main(String[] args) throws IOException {
            final Path dir = Path.of(args[0]);
            final Path filler = dir.resolveSibling("filler");
            try (MmapStorage storage = MmapStorage.open(dir, new MmapConfig(16 << 20, 1 << 20))) {
                final RaftLog log = storage.log();
                Directories.appendDurably(log, 1, 10, LENGTH);
                Directories.awaitNextSegment(log);
                System.out.println("ready");
                fill(filler);
                System.out.println("full");
                storage.votes().persist(2, 0);
                System.out.println("voted");
                while (Directories.settledRoom(log, LENGTH) == RaftLog.Room.YES) {
                    Directories.append(log, 2, LENGTH);
                    log.pollPersisted((index, term) -> {});
                }
                Directories.appendDurably(log, 2, 10, LENGTH); // as leaders that are elected meanwhile
                System.out.println("refused");
                Files.delete(filler);
                Directories.awaitRoom(log, LENGTH);
                Directories.appendDurably(log, 2, 10, LENGTH);
                System.out.println("room again");
            }
            System.out.println("closed");
        }

        private static void fill(Path filler) throws IOException {
            for (final int step : new int[] {1 << 20, 4096}) {
                try (RandomAccessFile file = new RandomAccessFile(filler.toFile(), "rw")) {
                    file.seek(file.length());
                    while (true) {
                        file.write(new byte[step]);
                    }
                } catch (IOException full) {
                    // so it shall be
                }
            }
        }
    }

    /** Appends for ever, singly and in batches, and says after each report what is durable. */
    static final class Appender {
        private Appender() {
        }

        public static void main(String[] args) {
            final MmapStorage storage = MmapStorage.open(Path.of(args[0]), small(), new PlainDisk());
            final long term = storage.votes().currentTerm() + 1;
            storage.votes().persist(term, 0);
            System.out.println("term " + term);
            final RaftLog log = storage.log();
            final long[] durable = {log.lastIndex()};
            for (int cycle = 0;; cycle++) {
                Poll.await("the log takes more", () -> {
                    log.pollPersisted((index, durableTerm) -> {
                        durable[0] = index;
                        System.out.println("durable " + index);
                    });
                    return log.lastIndex() - durable[0] < 50 && log.roomFor(500) == RaftLog.Room.YES;
                });
                if (cycle % 3 > 0) {
                    log.beginBatch();
                }
                while (log.lastIndex() - durable[0] < 50 && log.roomFor(500) == RaftLog.Room.YES) {
                    Directories.append(log, term, 500);
                }
                if (cycle % 3 == 1) {
                    log.endBatch();
                } else if (cycle % 3 == 2) {
                    log.forceBatch(() -> {});
                }
            }
        }
    }
}
