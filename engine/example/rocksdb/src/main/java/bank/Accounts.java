package bank;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.StampedLock;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.TypedOnDisk;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/** Keeps each account's balance and last receipt in RocksDB. An indexed batch is the open transaction. */
public final class Accounts implements TypedOnDisk<Accounts.Deposit, Long>, AutoCloseable {
    /** Adds to a balance, and replies with the new one. */
    public record Deposit(long account, long amount, byte[] receipt) {
        public Deposit {
            Objects.requireNonNull(receipt);
        }
    }

    // In the order of the keys. An account's key is ACCOUNTS and its number.
    private static final byte[] ACCOUNTS = {'a'};
    private static final byte[] HASH = {'h'};
    private static final byte[] MARK = {'m'};
    private static final byte[] END = {'z'};
    private static final int RESTORE_BATCH_BYTES = 4 << 20;

    static {
        RocksDB.loadLibrary();
    }

    private final Options options = new Options().setCreateIfMissing(true);
    private final ReadOptions reads = new ReadOptions();
    private final WriteOptions writes = new WriteOptions();
    private final WriteBatchWithIndex changes = new WriteBatchWithIndex(true);
    private final RocksDB db;
    /** Read-locked during each native call: on a stalled disk, one may outlast the node's close. */
    private final StampedLock inUse = new StampedLock();
    /** The sum of the accounts' digests. */
    private long hash;

    public Accounts(Path dir) throws IOException {
        try {
            db = RocksDB.open(options, Files.createDirectories(dir).toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public Long apply(Deposit deposit) {
        final byte[] key = keyOf(deposit.account());
        final byte[] before = get(key);
        final long balance = numberIn(before) + deposit.amount();
        final byte[] after =
            ByteBuffer.allocate(Long.BYTES + deposit.receipt().length).putLong(balance).put(deposit.receipt()).array();
        use(() -> {
            changes.put(key, after);
            return after;
        });
        hash += digest(deposit.account(), after) - digest(deposit.account(), before);
        return balance;
    }

    /** Returns a balance, with the open transaction. Call it through the node's {@code read}. */
    public long balance(long account) {
        return numberIn(get(keyOf(account)));
    }

    @Override
    public long stateHash() {
        return hash == 0 ? 1 : hash; // 0 would mean "no hash"
    }

    @Override
    public Optional<byte[]> open() throws IOException {
        call(changes::clear); // a node that has failed leaves its commands here
        hash = numberIn(get(HASH));
        return Optional.ofNullable(get(MARK));
    }

    @Override
    public Force checkpoint(byte[] mark) throws IOException {
        call(() -> {
            changes.put(HASH, ByteBuffer.allocate(Long.BYTES).putLong(hash).array());
            changes.put(MARK, mark);
            db.syncWal(); // a power failure could keep this write and lose an earlier one, in an older WAL
            db.write(writes, changes);
            changes.clear();
        });
        return () -> call(db::syncWal);
    }

    @Override
    public void clear() throws IOException {
        hash = 0;
        call(() -> {
            changes.clear();
            db.deleteRange(ACCOUNTS, END); // one atomic write, so the mark goes with the data
            db.syncWal();
        });
    }

    @Override
    public StateMachine.View freeze() {
        final Snapshot snapshot = use(db::getSnapshot);
        return new StateMachine.View() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                call(() -> write(snapshot, new DataOutputStream(out)));
            }

            @Override
            public void release() {
                final long stamp = inUse.readLock();
                try {
                    if (db.isOwningHandle()) {
                        db.releaseSnapshot(snapshot);
                    }
                } finally {
                    inUse.unlockRead(stamp);
                }
            }
        };
    }

    /** Writes the accounts alone: the mark differs from member to member. */
    private void write(Snapshot snapshot, DataOutputStream out) throws IOException, RocksDBException {
        try (ReadOptions frozen = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
             RocksIterator rows = db.newIterator(frozen)) {
            for (rows.seek(ACCOUNTS); rows.isValid() && rows.key()[0] == ACCOUNTS[0]; rows.next()) {
                final byte[] value = rows.value();
                out.writeInt(value.length);
                out.write(rows.key(), ACCOUNTS.length, Long.BYTES);
                out.write(value);
            }
            rows.status(); // an iterator also ends at a read that fails
            out.writeInt(0);
        }
    }

    @Override
    public void restore(InputStream state) throws IOException {
        call(() -> read(new DataInputStream(state)));
    }

    private void read(DataInputStream in) throws IOException, RocksDBException {
        try (WriteBatch part = new WriteBatch()) {
            for (int length = in.readInt(); length > 0; length = in.readInt()) {
                final long account = in.readLong();
                final byte[] value = new byte[length];
                in.readFully(value);
                part.put(keyOf(account), value);
                hash += digest(account, value);
                if (part.getDataSize() >= RESTORE_BATCH_BYTES) {
                    db.write(writes, part);
                    part.clear();
                }
            }
            db.write(writes, part);
        }
    }

    /** Waits for calls that still run, and drops the open transaction. Close the node first. */
    @Override
    public void close() {
        final long stamp = inUse.writeLock();
        try {
            db.close();
            changes.close();
            writes.close();
            reads.close();
            options.close();
        } finally {
            inUse.unlockWrite(stamp);
        }
    }

    private byte[] get(byte[] key) {
        return use(() -> changes.getFromBatchAndDB(db, reads, key));
    }

    private static byte[] keyOf(long account) {
        return ByteBuffer.allocate(ACCOUNTS.length + Long.BYTES).put(ACCOUNTS).putLong(account).array();
    }

    private static long numberIn(byte[] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    private static long digest(long account, byte[] value) {
        return value == null ? 0 : StateHash.of(account, StateHash.of(value));
    }

    private <T> T use(DatabaseQuery<T> query) {
        final long stamp = enter();
        try {
            return query.get();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        } finally {
            inUse.unlockRead(stamp);
        }
    }

    private void call(DatabaseCall call) throws IOException {
        final long stamp = enter();
        try {
            call.run();
        } catch (RocksDBException e) {
            throw new IOException(e);
        } finally {
            inUse.unlockRead(stamp);
        }
    }

    private long enter() {
        final long stamp = inUse.readLock();
        if (!db.isOwningHandle()) {
            inUse.unlockRead(stamp);
            throw new IllegalStateException("the accounts are closed; close the node first");
        }
        return stamp;
    }

    @FunctionalInterface
    private interface DatabaseQuery<T> {
        T get() throws RocksDBException;
    }

    @FunctionalInterface
    private interface DatabaseCall {
        void run() throws IOException, RocksDBException;
    }
}
