package io.balsa.mmap.shared.tools;

import java.util.Optional;

import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.log.ColdReader;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.raft.spi.RaftLog;
import org.jspecify.annotations.NullMarked;

/** Reads the entries of a {@link StoppedDirectory}. The methods mean what they do in {@link RaftLog}. */
@NullMarked
public final class StoredLog implements AutoCloseable {
    private final Optional<Recovered> found;
    private final Optional<ColdReader> reader;

    private StoredLog(Optional<Recovered> found, long storeId) {
        this.found = found;
        reader = found.map(log -> new ColdReader(log.indexMap(), log.segments()::file, storeId, RealDisk.REAL));
    }

    static StoredLog of(Recovered found, long storeId) {
        return new StoredLog(Optional.of(found), storeId);
    }

    static StoredLog empty() {
        return new StoredLog(Optional.empty(), 0);
    }

    public long firstIndex() {
        return found.map(Recovered::firstIndex).orElse(1L);
    }

    public long lastIndex() {
        return found.map(Recovered::lastIndex).orElse(0L);
    }

    /** Returns the term of an entry from {@code firstIndex() - 1} to {@code lastIndex()}. */
    public long termAt(long index) {
        return found.map(log -> index < log.firstIndex() ? log.baseTerm() : log.terms().termOf(index)).orElse(0L);
    }

    /** Returns whether this entry is in the log, or directly precedes it. */
    public boolean holds(long index, long term) {
        return index >= firstIndex() - 1 && index <= lastIndex() && termAt(index) == term;
    }

    public void terms(RaftLog.TermRunConsumer consumer) {
        found.ifPresent(log -> log.terms().forEach(consumer));
    }

    public void configurations(RaftLog.EntryConsumer consumer) {
        found.ifPresent(log -> log.configurations().forEach(consumer));
    }

    /** Returns the index of the last entry consumed, or {@code first - 1}. */
    public long read(long first, long last, RaftLog.EntryConsumer consumer) {
        return first > last ? first - 1 : reader.orElseThrow().read(first, last, consumer);
    }

    @Override
    public void close() {
        reader.ifPresent(ColdReader::close);
    }
}
