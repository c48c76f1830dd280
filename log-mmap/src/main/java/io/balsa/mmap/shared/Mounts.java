package io.balsa.mmap.shared;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the file system that holds a directory. The JDK's {@code FileStore.type()} takes the first line of the mount
 * table that has the mount point, which may be a covered mount, or the {@code autofs} below an automount.
 */
public final class Mounts {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    /** Id, parent's id, device, root, mount point, options and optional fields, a dash, type, and the rest. */
    private static final Pattern LINE = Pattern.compile("(?md)^(\\d+) (\\d+) [^ ]+ [^ ]+ ([^ ]+) .*? - ([^ ]+) ");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** Its {@code point} ends with a slash. */
    private record Mount(String id, String parent, String point, String type) {
    }

    private Mounts() {
    }

    /** Returns the type of the file system that an existing directory lies on, as the mount table names it. */
    public static String typeOf(Path directory) throws IOException {
        final Optional<String> type = typeIn(table(), directory.toRealPath().toString());
        return type.isPresent() ? type.get() : Files.getFileStore(directory).type();
    }

    /** Returns whether a path leads to the top folder of a mount or of a subvolume, which no rename can leave. */
    public static boolean isMountPoint(Path path) throws IOException {
        if (!Presence.isDirectory(path)) {
            return false;
        }
        final Path real = path.toRealPath();
        final Path parent = real.getParent();
        // Only the table shows a bind mount within one file system.
        return parent == null || !Files.getAttribute(real, "unix:dev").equals(Files.getAttribute(parent, "unix:dev"))
            || mountIn(table(), real.toString()).filter(mount -> mount.point.equals(real + "/")).isPresent();
    }

    /** Returns whether two directories seem to draw on the same free space, as subvolumes of one device do too. */
    public static boolean shareSpace(Path one, Path other) throws IOException {
        if (Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"))) {
            return true;
        }
        final FileStore first = Files.getFileStore(one);
        final FileStore second = Files.getFileStore(other);
        return first.name().equals(second.name()) && first.getTotalSpace() == second.getTotalSpace();
    }

    /** Returns the mount table, which is empty on a system without one. */
    private static String table() throws IOException {
        // The JDK decodes the names of files with this charset, so that both sides lose the same bytes.
        final Charset names = Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());
        return Files.isReadable(TABLE) ? new String(Files.readAllBytes(TABLE), names) : "";
    }

    static Optional<String> typeIn(String table, String realPath) {
        return mountIn(table, realPath).map(Mount::type);
    }

    /**
     * Walks down the tree of mounts as the kernel walks down the path. The order of the lines says nothing, since a
     * mount can be moved. Empty where the table lacks the mount, as in a chroot.
     */
    private static Optional<Mount> mountIn(String table, String realPath) {
        final List<Mount> all = LINE.matcher(table).results()
            .map(line -> new Mount(line.group(1), line.group(2), withSlash(unescaped(line.group(3))), line.group(4)))
            .toList();
        final Set<String> ids = all.stream().map(Mount::id).collect(Collectors.toSet());
        final List<Mount> onPath = new ArrayList<>(all);
        onPath.removeIf(mount -> !withSlash(realPath).startsWith(mount.point));
        // Of two mounts with one parent, the one nearer to the root covers the other.
        onPath.sort(Comparator.comparingInt(mount -> mount.point.length()));
        Optional<Mount> next =
            onPath.stream().filter(mount -> !ids.contains(mount.parent) || mount.parent.equals(mount.id)).findFirst();
        Optional<Mount> last = Optional.empty();
        while (next.isPresent()) {
            final Mount reached = next.get();
            last = next;
            onPath.remove(reached);
            // A process keeps its root when something is mounted over that.
            next = onPath.stream().filter(mount -> mount.parent.equals(reached.id) && !mount.point.equals("/"))
                .findFirst();
        }
        return last;
    }

    /** The kernel writes space, tab, line feed and backslash as octal numbers. */
    private static String unescaped(String name) {
        return ESCAPE.matcher(name)
            .replaceAll(escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 8))));
    }

    private static String withSlash(String path) {
        return path.endsWith("/") ? path : path + "/";
    }
}
