package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.WrongClusterId;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StorageException;

/**
 * Says in the file {@code members} what a server's directory knows of the members while neither log nor snapshot names
 * them. It has one of two forms:
 * <ul>
 * <li>{@code 0,1,2}: the ids of the members that the directory was made for. A server that counted majorities of
 * another set could elect a leader, and commit, without any member that saw what the former set committed (thesis
 * §4.1), so a start with other ids is refused. Addresses may change.
 * <li>a line {@code 0=10.0.0.1:9000} for each member: where they were when the directory was emptied to be rebuilt. The
 * group's log names its members, and the server is sent that before it may vote, so no ids are refused.
 * </ul>
 */
public final class MembersFile {
    // Possessive: the matcher would recurse for every repetition that it may have to give back.
    static final String ID_LIST = "\\d{1,5}+(?:,\\d{1,5}+)*+";

    private static final String NAME = "members";
    private static final String IDS = ID_LIST + "\n";
    private static final String ADDRESSES = "(?:\\d{1,5}=.*+\n)++";
    private static final int MAX_BYTES = 1 << 16;

    private MembersFile() {
    }

    public static Path path(Path dir) {
        return dir.resolve(NAME);
    }

    /**
     * Refuses a set of ids that differs from the one that the directory was made for. Where there is no file, this
     * writes one: the directory was just formatted, or is older than such files.
     */
    public static void requireFounders(Path dir, Set<Integer> ids, Disk disk) {
        final String given = formatIds(ids) + "\n";
        final Path file = path(dir);
        try {
            final String kept = read(file, disk);
            if (kept.matches(ADDRESSES)) {
                return;
            }
            if (!kept.matches(IDS)) {
                throw new LogCorruptException(file + " is damaged; remove it if the cluster's member ids were always "
                    + given.strip());
            }
            if (!kept.equals(given)) {
                throw new RaftException("directory " + dir + " was made for the members " + kept.strip() + ", not for "
                    + given.strip()
                    + "; name the same ids again, their addresses may differ, and add or remove members "
                    + "while the group runs. " + WrongClusterId.CURE);
            }
        } catch (NoSuchFileException e) {
            write(dir, NAME, given, disk);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Returns the ids that the directory was made for, or an empty set if the file names none. */
    public static Set<Integer> ids(Path dir, Disk disk) {
        try {
            final String kept = read(path(dir), disk);
            return kept.matches(IDS) ? parseIds(kept.strip()) : Set.of();
        } catch (NoSuchFileException e) {
            return Set.of();
        } catch (IOException e) {
            throw unreadable(path(dir), e);
        }
    }

    static String formatIds(Set<Integer> ids) {
        return ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
    }

    static Set<Integer> parseIds(String list) {
        return Arrays.stream(list.split(",")).map(Integer::valueOf).collect(Collectors.toUnmodifiableSet());
    }

    /** Remembers where the members are, in place of the ids that the directory was made for. */
    public static void keepAddresses(Path dir, Membership membership, Disk disk) {
        write(dir, NAME, membership.members().stream().map(member -> member.id() + "=" + member.address() + "\n")
            .collect(Collectors.joining()), disk);
    }

    /** Returns what {@link #keepAddresses} has kept, by id; empty where it kept nothing. */
    public static SortedMap<Integer, String> addresses(Path dir, Disk disk) {
        final SortedMap<Integer, String> addresses = new TreeMap<>();
        try {
            final String kept = read(path(dir), disk);
            if (kept.matches(ADDRESSES)) {
                for (final String line : kept.split("\n")) {
                    final int equals = line.indexOf('=');
                    addresses.put(Integer.valueOf(line.substring(0, equals)), line.substring(equals + 1));
                }
            }
            return addresses;
        } catch (NoSuchFileException e) {
            return addresses;
        } catch (IOException e) {
            throw unreadable(path(dir), e);
        }
    }

    static RaftException unreadable(Path file, IOException e) {
        return new StorageException(file + " cannot be read: "
            + FileFailures.explain(e, "check the disk's health and the file's rights"), e);
    }

    static String read(Path file, Disk disk) throws IOException {
        try (FileChannel channel = disk.open(file, StandardOpenOption.READ)) {
            final ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_BYTES, channel.size()));
            while (bytes.hasRemaining() && disk.read(channel, bytes, bytes.position()) >= 0) {
                // until the end of the file
            }
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        }
    }

    /** All or nothing, durably: the name appears when the content is on disk. */
    static void write(Path dir, String name, String content, Disk disk) {
        final Path unfinished = dir.resolve(name + ".new");
        try {
            try (FileChannel channel = disk.open(unfinished, StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                final ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    disk.write(channel, bytes, bytes.position());
                }
                disk.force(channel, true);
            }
            disk.rename(unfinished, dir.resolve(name));
            disk.forceDirectory(dir);
        } catch (IOException e) {
            throw new StorageException("directory " + dir + " cannot be written: "
                + FileFailures.explain(e, "check the disk's space, health and rights"), e);
        }
    }
}
