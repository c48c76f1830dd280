package io.balsa.raft.testkit.internal;

import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/** Delays a {@link SimLog}'s force of a batch until the batch ends, which matters if it spans several cycles. */
record BatchingLog(SimLog log) implements RaftLog {
    @Override
    public long firstIndex() {
        return log.firstIndex();
    }

    @Override
    public long baseTerm() {
        return log.baseTerm();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public void recoveredTerms(TermRunConsumer consumer) {
        log.recoveredTerms(consumer);
    }

    @Override
    public void recoveredConfigurations(EntryConsumer consumer) {
        log.recoveredConfigurations(consumer);
    }

    @Override
    public int maxCommandLength() {
        return log.maxCommandLength();
    }

    @Override
    public Room roomFor(int bytes) {
        return log.roomFor(bytes);
    }

    @Override
    public long append(long term, byte kind, DirectBuffer command, int offset, int length) {
        return log.append(term, kind, command, offset, length);
    }

    @Override
    public void truncateFrom(long index) {
        log.truncateFrom(index);
    }

    @Override
    public boolean compact(long index, long keepBytes) {
        return log.compact(index, keepBytes);
    }

    @Override
    public void reset(long index, long term) {
        log.reset(index, term);
    }

    @Override
    public void beginBatch() {
        log.hold();
    }

    @Override
    public void endBatch() {
        log.release();
    }

    @Override
    public long read(long firstIndex, long lastIndex, EntryConsumer consumer) {
        return log.read(firstIndex, lastIndex, consumer);
    }

    @Override
    public int pollPersisted(PersistedConsumer consumer) {
        return log.pollPersisted(consumer);
    }

    @Override
    public long forcedIndex() {
        return log.forcedIndex();
    }

    @Override
    public void close() {
        log.close();
    }
}
