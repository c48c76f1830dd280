package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads how much memory this process may use, as a container's limit says. Files in shared memory count towards it like
 * the heap, however much room their file system shows. {@code OperatingSystemMXBean} cannot stand in: it needs the
 * module {@code jdk.management}, and gives the host's memory where there is no limit.
 */
public final class MemoryLimit {
    /** There is no limit, or none that can be read here. */
    static final long NONE = Long.MAX_VALUE;

    private MemoryLimit() {
    }

    /** Returns the bytes that the limit leaves beside the heap for buffers and all else, or {@link #NONE}. */
    public static long besideHeap() {
        final long limit = of(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup"));
        return limit == NONE ? NONE : Math.max(0, limit - Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns the least limit of the process's control group and of those around it.
     *
     * @param groups      one line for each hierarchy: {@code number:controllers:/path}
     * @param controllers where the hierarchies are mounted: version 2 there itself, version 1 below it
     */
    static long of(Path groups, Path controllers) {
        long least = NONE;
        try {
            for (final String line : Files.readAllLines(groups)) {
                final String[] fields = line.split(":", 3);
                if (fields.length == 3 && fields[1].isEmpty()) {
                    least = Math.min(least, leastAbove(controllers, fields[2], "memory.max"));
                } else if (fields.length == 3 && List.of(fields[1].split(",")).contains("memory")) {
                    least = Math.min(least,
                        leastAbove(controllers.resolve("memory"), fields[2], "memory.limit_in_bytes"));
                }
            }
        } catch (IOException e) {
            // not Linux, or hidden: nothing limits what is known
        }
        return least;
    }

    /** Within a container the path may be that of the host: what is not found is passed over, up to the mount. */
    private static long leastAbove(Path mount, String path, String file) {
        long least = NONE;
        final Path own = mount.resolve(path.substring(1)).normalize();
        for (Path group = own.startsWith(mount) ? own : mount; group.startsWith(mount); group = group.getParent()) {
            least = Math.min(least, read(group.resolve(file)));
        }
        return least;
    }

    private static long read(Path file) {
        try {
            return Long.parseLong(Files.readString(file).strip());
        } catch (IOException | NumberFormatException e) {
            return NONE; // none here, or "max"
        }
    }
}
