package io.balsa.mmap;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.harness.Poll;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentFiles;

/** A disk whose forces stall, fail, or run out of space when a test says so. */
public final class StalledDisk extends PlainDisk {
    private final Set<FileChannel> segments = ConcurrentHashMap.newKeySet();
    private boolean stalled;
    private int held;
    private int letThrough;
    private int forcesLeft = Integer.MAX_VALUE;
    private boolean full;
    private boolean broken;
    private volatile boolean allocationsHeld;
    private boolean filesKept;
    private int givenBack;

    /** From now on forces do not return before {@link #goOn()}. */
    public synchronized void stall() {
        stalled = true;
    }

    public synchronized void goOn() {
        stalled = false;
        notifyAll();
    }

    /** Waits until a force of records stalls. */
    public void awaitHeld() {
        Poll.await("a force of records stalls", this::isHolding);
    }

    /** Lets the one force of records that stalls return, and waits until the next one stalls. */
    public void letOneThrough() {
        synchronized (this) {
            letThrough = 1;
            notifyAll();
        }
        awaitHeld();
    }

    private synchronized boolean isHolding() {
        return letThrough == 0 && held > 0;
    }

    /** After {@code forces} more every force fails. */
    public synchronized void failAfter(int forces) {
        forcesLeft = forces;
    }

    /** Whether there is no space for another segment. */
    public synchronized void full(boolean isFull) {
        full = isFull;
    }

    /** Whether allocating a segment fails in a way that nobody foresaw. */
    synchronized void broken(boolean isBroken) {
        broken = isBroken;
    }

    /** Whether allocating a segment takes until it is said that it does not. */
    void holdAllocations(boolean hold) {
        allocationsHeld = hold;
    }

    @Override
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        final FileChannel channel = super.open(file, options);
        if (SegmentFiles.segmentOf(file).isPresent()) {
            segments.add(channel);
        }
        return channel;
    }

    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        awaitLetThrough(!metaData && segments.contains(channel));
        RealDisk.REAL.force(channel, metaData);
    }

    @Override
    public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
        awaitLetThrough(!Thread.currentThread().getName().endsWith("-preparer")); // that one forces zeros
        RealDisk.REAL.forcePart(channel, mapped, from, to);
    }

    @Override
    public void forceWritten(FileChannel channel, int from, int to) throws IOException {
        awaitLetThrough(true);
        super.forceWritten(channel, from, to);
    }

    private synchronized void awaitLetThrough(boolean ofRecords) throws IOException {
        held += ofRecords ? 1 : 0;
        notifyAll();
        while (stalled && !(ofRecords && letThrough > 0)) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
        if (ofRecords) {
            held--;
            letThrough = 0;
            notifyAll();
        }
        if (forcesLeft == 0) {
            throw new IOException("planted failure");
        }
        forcesLeft--;
    }

    /** Whether files cannot be deleted. */
    synchronized void keepFiles(boolean keep) {
        filesKept = keep;
    }

    @Override
    public boolean delete(Path file) throws IOException {
        synchronized (this) {
            if (filesKept) {
                throw new IOException(file + ": planted: cannot be deleted");
            }
        }
        return RealDisk.REAL.delete(file);
    }

    /** How often the front of a file was given back. */
    synchronized int givenBack() {
        return givenBack;
    }

    @Override
    public void giveBack(Path file, long from, long to) throws IOException {
        RealDisk.REAL.giveBack(file, from, to);
        synchronized (this) {
            givenBack++;
        }
    }

    @Override
    public void preallocate(Path file, long bytes) throws IOException {
        Poll.await("the test lets the allocation go on", () -> !allocationsHeld);
        synchronized (this) {
            if (full) {
                throw new IOException(file + ": planted: no space left on device");
            }
            if (broken) {
                throw new InternalError("planted: a fault nobody foresaw");
            }
        }
        RealDisk.REAL.preallocate(file, bytes);
    }
}
