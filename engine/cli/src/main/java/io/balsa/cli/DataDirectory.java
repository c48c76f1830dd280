package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the path of a data directory as {@link PathReader} does, unless data lies at the path's <em>former place</em>.
 * Versions up to 1.1.0 took {@code link/../x} for {@code x}, and an empty path for the working folder. Data there wins,
 * also over data at the system's place, since it holds the votes and entries that the member has acknowledged.
 */
public abstract class DataDirectory implements ITypeConverter<Path> {
    private DataDirectory() {
    }

    /** Reads the directory of one node or coordinator. */
    public static final class OfMember extends DataDirectory {
        /** A member that has lost its vote file still counts; a folder with other programs' files does not. */
        @Override
        public boolean holdsData(Path dir) {
            final Path vote = dir.resolve("vote");
            if (Presence.exists(vote) && !Presence.isDirectory(vote)) {
                return true;
            }
            final long parts = Stream.of(dir.resolve("lock"), DataFolder.LOG.of(dir), DataFolder.SNAPSHOTS.of(dir))
                .filter(part -> Presence.exists(part, LinkOption.NOFOLLOW_LINKS)).count();
            return parts > 1 && !MmapStorage.isEmpty(dir);
        }
    }

    /** Reads the directory of a cluster on one host, which has a folder for each member's id. */
    public static final class OfCluster extends DataDirectory {
        public static final int MAX_NODES = 63;

        @Override
        public boolean holdsData(Path dir) {
            return IntStream.range(0, MAX_NODES).mapToObj(id -> dir.resolve(Integer.toString(id)))
                .anyMatch(new OfMember()::holdsData);
        }
    }

    /** Reads a directory that may be of either kind. */
    public static final class OfMemberOrCluster extends DataDirectory {
        @Override
        public boolean holdsData(Path dir) {
            return new OfMember().holdsData(dir) || new OfCluster().holdsData(dir);
        }
    }

    /** Returns whether data of this kind lies in {@code dir}, and throws {@link RaftException} if that is unknown. */
    public abstract boolean holdsData(Path dir);

    @Override
    public final Path convert(String text) {
        refuseDataUnderMisreadName(text);
        if (!text.isEmpty() && !("/" + text + "/").contains("/../")) {
            return PathReader.convert(text);
        }
        final Path former = Path.of(text).toAbsolutePath().normalize();
        try {
            return choose(text, former);
        } catch (final IOException | RaftException e) {
            throw new TypeConversionException("former versions took '" + text + "' for " + former + ", and the search "
                + "for data failed (" + Causes.of(e) + "); give the directory's full path, without '..'");
        }
    }

    /** Version 1.7.0 read a path in Latin-1 as UTF-8. Once its file is saved as UTF-8, the path names no data. */
    private void refuseDataUnderMisreadName(String text) {
        final String misread = new String(text.getBytes(ISO_8859_1), UTF_8);
        if (!misread.equals(text) && holdsData(Path.of(misread)) && !holdsData(Path.of(text))) {
            throw new TypeConversionException(text + " holds no data, but " + misread + " does, which is that path "
                + "in Latin-1; stop what runs on it, and rename it to " + text);
        }
    }

    private Path choose(String text, Path former) throws IOException {
        final Path meant;
        try {
            meant = SystemPaths.absolute(PathReader.read(text));
        } catch (final IllegalArgumentException e) {
            if (!holdsData(former)) {
                throw new TypeConversionException(e.getMessage());
            }
            return keep(former, text.isEmpty() ? "the directory's path is empty" : text + " leads to no folder");
        }
        if (meant.equals(former) || !holdsData(former) || (Files.exists(meant) && Files.isSameFile(meant, former))) {
            return meant;
        }
        final boolean both = Files.isReadable(meant) && holdsData(meant);
        return keep(former, text + " means " + meant + (both ? ", which holds data too" : ""));
    }

    private static Path keep(Path former, String meaning) {
        GuardedLogger.of(DataDirectory.class).log(System.Logger.Level.WARNING, "warning: " + meaning + ", but former "
            + "versions took it for " + former + ", and the data there stays in use; give that path instead");
        GuardedLogger.flush(); // a short command may end before the logger's thread has written
        return former;
    }
}
