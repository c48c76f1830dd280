package io.balsa.raft.testkit.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.LongSupplier;

import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores a simulated server's snapshots in memory. The newest two and the {@linkplain #keepFirst first} outlive its
 * processes, while a partly received one is lost with its process. Each call is atomic.
 */
public final class SimSnapshots implements SnapshotStore {
    private static final int KEPT = 2;

    private static final class Stored {
        private static final int FIXED = 3 * Long.BYTES + Integer.BYTES;

        private final Snapshot snapshot;
        private final Optional<Snapshot> present;
        /**
         * Index, term, state hash, members and state, in that order. The members are either a count and the ids, or a
         * configuration's negated length, its index and its bytes.
         */
        private final byte[] bytes;

        private Stored(Snapshot snapshot, byte[] bytes) {
            this.snapshot = snapshot;
            this.present = Optional.of(snapshot);
            this.bytes = bytes;
        }

        private static Stored of(byte[] bytes) {
            final ByteBuffer header = ByteBuffer.wrap(bytes);
            return new Stored(new Snapshot(header.getLong(), header.getLong(), header.getLong(), digest(bytes),
                bytes.length), bytes);
        }

        private static byte[] header(long index, long term, long stateHash, SortedSet<Integer> members) {
            final ByteBuffer header = ByteBuffer.allocate(FIXED + members.size() * Integer.BYTES)
                .putLong(index).putLong(term).putLong(stateHash).putInt(members.size());
            members.forEach(header::putInt);
            return header.array();
        }

        private static byte[] header(long index, long term, long stateHash, Membership.Entry members) {
            final byte[] configuration = members.membership().encode();
            return ByteBuffer.allocate(FIXED + Long.BYTES + configuration.length)
                .putLong(index).putLong(term).putLong(stateHash).putInt(-configuration.length)
                .putLong(members.index()).put(configuration).array();
        }

        private int stateOffset() {
            final int members = members();
            return FIXED + (members < 0 ? Long.BYTES - members : members * Integer.BYTES);
        }

        private int members() {
            return ByteBuffer.wrap(bytes).getInt(FIXED - Integer.BYTES);
        }

        private Optional<Membership.Entry> configuration() {
            return members() >= 0 ? Optional.empty() : Optional.of(new Membership.Entry(
                ByteBuffer.wrap(bytes).getLong(FIXED),
                Membership.decode(new UnsafeBuffer(bytes), FIXED + Long.BYTES, -members())));
        }
    }

    private final List<Stored> stored = new ArrayList<>();
    private LongSupplier firstIndex = () -> 0;
    private LongSupplier logFirstIndex = () -> 1;
    private Incoming incoming;
    private boolean broken;
    private Stored unreadable;
    private Optional<IOException> readFailure = Optional.empty();
    private int readsFailed;
    private Snapshot lastOpened;
    private long installed;
    private long cutShort;

    /** Sets whether saving and receiving fail. */
    public synchronized void setBroken(boolean broken) {
        this.broken = broken;
    }

    @Override
    public synchronized Optional<Snapshot> newest() {
        return stored.isEmpty() ? Optional.empty() : Optional.of(stored.getLast().snapshot);
    }

    /**
     * Keeps the group's first snapshot while the log holds every entry after it.
     *
     * @param noted returns the last entry of that snapshot, or 0
     * @param logFront returns the log's first index
     */
    public synchronized void keepFirst(LongSupplier noted, LongSupplier logFront) {
        firstIndex = noted;
        logFirstIndex = logFront;
    }

    @Override
    public synchronized Optional<Snapshot> first() {
        for (int i = 0; i < stored.size(); i++) {
            if (isFirst(stored.get(i))) {
                return stored.get(i).present;
            }
        }
        return Optional.empty();
    }

    private boolean isFirst(Stored one) {
        return one.snapshot.index() == firstIndex.getAsLong() && one.snapshot.index() >= logFirstIndex.getAsLong() - 1;
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, SortedSet<Integer> members, StateMachine.View view) {
        return save(Stored.header(index, term, stateHash, members), index, view);
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, Membership.Entry members, StateMachine.View view) {
        return save(Stored.header(index, term, stateHash, members), index, view);
    }

    private Snapshot save(byte[] header, long index, StateMachine.View view) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            out.write(header);
            view.writeTo(out);
        } catch (IOException e) {
            throw new StorageException("snapshot of entry " + index + " cannot be saved: " + e, e);
        }
        final Stored saved = Stored.of(out.toByteArray());
        keep(saved);
        return saved.snapshot;
    }

    private static long digest(byte[] bytes) {
        return Mix.bytes(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private synchronized void keep(Stored newest) {
        requireSound();
        if (newest().isEmpty() || newest().get().index() <= newest.snapshot.index()) {
            stored.removeIf(one -> one.snapshot.index() == newest.snapshot.index());
            stored.add(newest);
            stored.subList(0, Math.max(0, stored.size() - KEPT)).removeIf(one -> !isFirst(one));
        }
    }

    @Override
    public synchronized void discardUpTo(long index) {
        stored.removeIf(one -> one.snapshot.index() <= index && !isFirst(one));
    }

    /** Makes all later reads of this snapshot fail with an I/O error. */
    public synchronized void failReads(Snapshot lost) {
        failReads(lost, new IOException("Input/output error"));
    }

    /** Makes all later reads of this snapshot fail with {@code cause}. */
    public synchronized void failReads(Snapshot lost, IOException cause) {
        readFailure = Optional.of(cause);
        unreadable = stored.stream().filter(one -> one.snapshot.equals(lost)).findFirst().orElseThrow();
    }

    /** Returns how many reads have failed because of {@link #failReads}. */
    public synchronized int readsFailed() {
        return readsFailed;
    }

    /** Flips a bit of the newest snapshot. */
    public synchronized void damageNewest() {
        final byte[] bytes = stored.getLast().bytes;
        bytes[bytes.length - 1] ^= 1;
    }

    /** Returns the state machine's bytes in the newest snapshot, or empty without a snapshot. */
    public synchronized Optional<byte[]> newestState() {
        return stored.isEmpty() ? Optional.empty() : Optional.of(
            Arrays.copyOfRange(stored.getLast().bytes, stored.getLast().stateOffset(), stored.getLast().bytes.length));
    }

    /** Copies the complete snapshots of another disk. */
    synchronized void copyFrom(SimSnapshots other) {
        other.stored.forEach(one -> stored.add(new Stored(one.snapshot, one.bytes.clone())));
    }

    synchronized void clear() {
        stored.clear();
        incoming = null;
    }

    /** Discards a partly received snapshot, as the end of the process does. */
    public synchronized void endsProcess() {
        if (incoming != null && incoming.position > 0) {
            cutShort++;
        }
        incoming = null;
    }

    /** Returns whether a snapshot is being received, and all its bytes have arrived. */
    public synchronized boolean isAllThere() {
        return incoming != null && incoming.position == incoming.snapshot.length();
    }

    /** Returns how many snapshots were received in full. */
    synchronized long installed() {
        return installed;
    }

    /** Returns how many snapshots were partly received when their process ended. */
    synchronized long cutShort() {
        return cutShort;
    }

    /** Returns the snapshot that was last opened for a restore. */
    synchronized Snapshot lastOpened() {
        return lastOpened;
    }

    @Override
    public Optional<Membership.Entry> membersOf(Snapshot snapshot) {
        return find(snapshot).configuration();
    }

    @Override
    public InputStream open(Snapshot snapshot) {
        noteOpened(snapshot);
        final Stored found = find(snapshot);
        if (digest(found.bytes) != snapshot.contentHash()) {
            throw new LogCorruptException("snapshot " + snapshot.index() + " is damaged; rebuild this node");
        }
        return new ByteArrayInputStream(found.bytes, found.stateOffset(), found.bytes.length - found.stateOffset());
    }

    private synchronized void noteOpened(Snapshot snapshot) {
        lastOpened = snapshot;
    }

    @Override
    public void read(Snapshot snapshot, long from, MutableDirectBuffer target, int offset, int length) {
        if (from < 0 || length < 0 || from + length > snapshot.length()) {
            throw new IllegalArgumentException("bytes " + from + ".." + (from + length) + " of a snapshot of "
                + snapshot.length());
        }
        final Stored source = find(snapshot);
        if (source == unreadable) {
            readsFailed++;
            throw new StorageException("snapshot " + snapshot.index() + " cannot be read", readFailure.orElseThrow());
        }
        target.putBytes(offset, source.bytes, (int) from, length);
    }

    private synchronized Stored find(Snapshot snapshot) {
        return stored.stream().filter(one -> one.snapshot.equals(snapshot)).findFirst()
            .orElseThrow(() -> new StorageException("snapshot " + snapshot.index() + " is gone; a newer one is here"));
    }

    @Override
    public synchronized Receiving receive(Snapshot snapshot) {
        requireSound();
        if (incoming == null || !incoming.snapshot.equals(snapshot)) {
            incoming = new Incoming(snapshot);
        }
        return incoming;
    }

    private void requireSound() {
        if (broken) {
            throw new StorageException("the disk takes no snapshot; make room");
        }
    }

    private final class Incoming implements Receiving {
        private final Snapshot snapshot;
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int position;

        private Incoming(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public void write(DirectBuffer source, int offset, int length) {
            requireGoingOn();
            if (length > snapshot.length() - position) {
                throw new IllegalArgumentException(length + " bytes after " + position + " of a snapshot of "
                    + snapshot.length());
            }
            bytes.putBytes(position, source, offset, length);
            position += length;
        }

        @Override
        public boolean complete() {
            requireGoingOn();
            discard();
            if (position != snapshot.length() || position < Stored.FIXED) {
                return false;
            }
            final Stored received = Stored.of(Arrays.copyOf(bytes.byteArray(), position));
            if (!received.snapshot.equals(snapshot)) {
                return false;
            }
            keep(received);
            noteInstalled();
            return true;
        }

        private void noteInstalled() {
            synchronized (SimSnapshots.this) {
                installed++;
            }
        }

        private void requireGoingOn() {
            synchronized (SimSnapshots.this) {
                if (incoming != this) {
                    throw new IllegalStateException("snapshot " + snapshot.index() + " is no longer being received");
                }
            }
        }

        @Override
        public void discard() {
            synchronized (SimSnapshots.this) {
                if (incoming == this) {
                    incoming = null;
                }
            }
        }
    }
}
