package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;

/**
 * Forwards every call to another {@link Disk}, so that a subclass overrides only the calls that it changes. Compound
 * calls are forwarded whole: {@code preallocateIfRoom}, for example, bypasses a subclass's {@code preallocate}.
 */
public abstract class ForwardingDisk implements Disk {
    private final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        disk.force(channel, metaData);
    }

    @Override
    public MappedByteBuffer map(FileChannel channel, long bytes) throws IOException {
        return disk.map(channel, bytes);
    }

    @Override
    public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
        disk.forcePart(channel, mapped, from, to);
    }

    @Override
    public boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
        return disk.mapPages(channel, mapping, from, to);
    }

    @Override
    public boolean isCacheHidden() {
        return disk.isCacheHidden();
    }

    @Override
    public boolean isCached(MappedByteBuffer mapped, int at) {
        return disk.isCached(mapped, at);
    }

    @Override
    public void dropPages(Path file, long mapping, int from, int to) {
        disk.dropPages(file, mapping, from, to);
    }

    @Override
    public void dropCache(FileChannel channel, long from, long to) {
        disk.dropCache(channel, from, to);
    }

    @Override
    public void loadPages(long mapping, int from, int to) {
        disk.loadPages(mapping, from, to);
    }

    @Override
    public boolean isUnshared(Path file) throws IOException {
        return disk.isUnshared(file);
    }

    @Override
    public void reallocate(Path file, long bytes) throws IOException {
        disk.reallocate(file, bytes);
    }

    @Override
    public void preallocate(Path file, long bytes) throws IOException {
        disk.preallocate(file, bytes);
    }

    @Override
    public long usableBytes(Path file) throws IOException {
        return disk.usableBytes(file);
    }

    @Override
    public void preallocateIfRoom(Path file, long bytes) throws IOException {
        disk.preallocateIfRoom(file, bytes);
    }

    @Override
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        return disk.open(file, options);
    }

    @Override
    public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
        return disk.read(channel, target, position);
    }

    @Override
    public int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
        return disk.write(channel, source, position);
    }

    @Override
    public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
        return disk.writeForced(channel, source, position);
    }

    @Override
    public void zero(FileChannel channel, ByteBuffer zeros, long position) throws IOException {
        disk.zero(channel, zeros, position);
    }

    @Override
    public String fileSystem(Path directory) throws IOException {
        return disk.fileSystem(directory);
    }

    @Override
    public boolean writesInPlace(Path directory) throws IOException {
        return disk.writesInPlace(directory);
    }

    @Override
    public void truncate(FileChannel channel, long length) throws IOException {
        disk.truncate(channel, length);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void giveBack(Path file, long from, long to) throws IOException {
        disk.giveBack(file, from, to);
    }

    @Override
    public void deleteTree(Path tree) throws IOException {
        disk.deleteTree(tree);
    }

    @Override
    public boolean delete(Path file) throws IOException {
        return disk.delete(file);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        disk.createDirectory(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory, String glob) throws IOException {
        return disk.list(directory, glob);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        disk.forceDirectory(directory);
    }
}
