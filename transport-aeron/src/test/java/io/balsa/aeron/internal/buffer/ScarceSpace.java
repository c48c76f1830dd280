package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Injects shortages: a place reports little room, or reports plenty and then refuses the writes. */
public final class ScarceSpace extends Space {
    private static final long PLENTY = 8L << 30;

    private final Path disk;
    private final Map<Path, Long> free = new ConcurrentHashMap<>();
    private volatile Predicate<Path> isRefused = file -> false;

    /** Lets all links fall back to {@code disk}. */
    public ScarceSpace(Path disk) {
        this.disk = disk;
    }

    public ScarceSpace leave(Path place, long bytes) {
        free.put(place, bytes);
        return this;
    }

    public void refuse(Predicate<Path> files) {
        isRefused = files;
    }

    @Override
    public long freeBytes(Path place) {
        return free.getOrDefault(place, PLENTY);
    }

    @Override
    public void reserve(Path file, long offset, long length) throws IOException {
        if (isRefused.test(file)) {
            throw new IOException("Disk quota exceeded");
        }
        super.reserve(file, offset, length);
    }

    @Override
    public Optional<Path> fallbackOfLinks(Path base) {
        return Optional.of(disk);
    }
}
