package io.balsa.mmap;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A disk with a sector that cannot be read: a read gives what lies before it, and fails where it begins. */
public final class BadSector extends PlainDisk {
    private static final int LENGTH = 4096;

    private record Sector(Path file, long position) {
    }

    private final Map<FileChannel, Path> open = new ConcurrentHashMap<>();
    private volatile Optional<Sector> bad = Optional.empty();
    private volatile boolean knowsAdvice = true;

    /** From now on the sector is bad that holds this byte. */
    public BadSector at(Path file, long position) {
        bad = Optional.of(new Sector(file.toAbsolutePath(), position / LENGTH * LENGTH));
        return this;
    }

    @Override
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        final FileChannel channel = super.open(file, options);
        open.put(channel, file.toAbsolutePath());
        return channel;
    }

    /** From now on the kernel is one that cannot make pages writable by advice. */
    public void knowNoAdvice() {
        knowsAdvice = false;
    }

    @Override
    public boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
        if (knowsAdvice && within(channel, from, to - from).isPresent()) {
            throw new IOException("Input/output error");
        }
        return knowsAdvice && super.mapPages(channel, mapping, from, to);
    }

    private Optional<Sector> within(FileChannel channel, long position, int length) {
        return bad.filter(sector -> sector.file.equals(open.get(channel)) && position < sector.position + LENGTH
            && position + length > sector.position);
    }

    @Override
    public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
        final Optional<Sector> here = within(channel, position, target.remaining());
        if (here.isEmpty()) {
            return super.read(channel, target, position);
        }
        final int before = (int) (here.get().position - position);
        if (before <= 0) {
            throw new IOException("Input/output error");
        }
        final int limit = target.limit();
        try {
            return super.read(channel, target.limit(target.position() + before), position);
        } finally {
            target.limit(limit);
        }
    }
}
