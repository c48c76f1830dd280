package io.balsa.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/** Tells the hook of a {@link HookedFiles} of each call before it passes the call to a real channel. */
final class HookedChannel extends FileChannel {
    private final Path file;
    private final FileChannel real;
    private final HookedFiles.Hook hook;

    HookedChannel(Path file, FileChannel real, HookedFiles.Hook hook) {
        this.file = file;
        this.real = real;
        this.hook = hook;
    }

    private FileChannel before(String call) throws IOException {
        hook.before(call, file);
        return real;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return before("read").read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return before("read").read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return before("read").read(targets, offset, length);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return before("write").write(source);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return before("write").write(source, position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return before("write").write(sources, offset, length);
    }

    @Override
    public long position() throws IOException {
        return before("position").position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        before("position").position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return before("size").size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        before("truncate").truncate(size);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        before("force").force(metaData);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        return before("transferTo").transferTo(position, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        return before("transferFrom").transferFrom(source, position, count);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        return before("map").map(mode, position, size);
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return before("lock").lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return before("tryLock").tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }
}
