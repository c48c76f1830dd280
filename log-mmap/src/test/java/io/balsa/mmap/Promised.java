package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;
import org.agrona.concurrent.UnsafeBuffer;

/** Uses a node's storage and remembers what it promised, and what was asked of it without an answer. */
public final class Promised {
    private record Vote(long term, int candidate) {
    }

    /** Of how many bytes each command is, so that a few fill a segment. */
    static final int COMMAND = 30_000;
    /** What follows the index in a command. With zeros, a reused file would look like a new one. */
    public static final byte FILLER = 0x41;

    private final NavigableMap<Long, Long> terms = new TreeMap<>();
    private final NavigableMap<Long, Long> durable = new TreeMap<>();
    private final Set<Map.Entry<Long, Long>> everAppended = new HashSet<>();
    private final Set<Vote> everAsked = new HashSet<>();
    private Vote vote;
    private long mayBeMissing;
    private Storage storage;

    /** @param opened just now; what it holds was promised by an earlier one */
    public Promised(Storage opened) {
        use(opened);
    }

    /** The same promises, to go on from. */
    public Promised(Promised other) {
        terms.putAll(other.terms);
        durable.putAll(other.durable);
        everAppended.addAll(other.everAppended);
        everAsked.addAll(other.everAsked);
        vote = other.vote;
        mayBeMissing = other.mayBeMissing;
    }

    /** Returns the same promises, where all may be found that was asked of a later state. */
    public Promised withAllAskedOf(Promised later) {
        final Promised wider = new Promised(this);
        wider.everAppended.addAll(later.everAppended);
        wider.mayBeMissing = later.mayBeMissing;
        return wider;
    }

    /** Goes on with a storage that was opened again. */
    void use(Storage opened) {
        storage = opened;
        vote = new Vote(opened.votes().currentTerm(), opened.votes().votedFor());
        everAsked.add(vote);
        terms.clear();
        opened.log().read(opened.log().firstIndex(), opened.log().lastIndex(),
            (index, term, kind, buffer, offset, length) -> {
                terms.put(index, term);
                everAppended.add(Map.entry(index, term));
                return true;
            });
        durable.clear();
        durable.putAll(terms);
        mayBeMissing = opened.log().firstIndex() - 1;
    }

    void vote(long term, int candidate) {
        everAsked.add(new Vote(term, candidate));
        storage.votes().persist(term, candidate);
        vote = new Vote(term, candidate);
    }

    void appendDurably(long term, int count) {
        appendDurably(term, count, 1);
    }

    /** As {@link #appendDurably}, with a batch of short entries in place of each long one. */
    public void appendBatchDurably(long term, int count) {
        appendDurably(term, count, 100);
    }

    private void appendDurably(long term, int count, int parts) {
        for (int i = 0; i < count; i++) {
            await(() -> storage.log().roomFor(COMMAND + (parts - 1) * 100) == RaftLog.Room.YES, "there is room");
            final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND / parts]);
            command.setMemory(0, command.capacity(), FILLER);
            final long last = storage.log().lastIndex() + parts;
            storage.log().beginBatch();
            for (long index = last - parts + 1; index <= last; index++) {
                command.putLong(0, index);
                everAppended.add(Map.entry(index, term));
                terms.put(index, term);
                storage.log().append(term, RaftLog.COMMAND, command, 0, command.capacity());
            }
            if (parts > 1 && last / parts % 2 == 0) {
                storage.log().forceBatch(() -> {});
            } else {
                storage.log().endBatch();
            }
            await(() -> !durable.isEmpty() && durable.lastKey() >= last, "entry " + last + " is durable");
        }
    }

    void truncateFrom(long index) {
        terms.tailMap(index, true).clear();
        durable.tailMap(index, true).clear();
        storage.log().truncateFrom(index);
    }

    public void compact(long index) {
        mayBeMissing = index;
        storage.log().compact(index, 0);
    }

    void reset(long index, long term) {
        terms.clear();
        durable.clear();
        mayBeMissing = index;
        storage.log().reset(index, term);
    }

    /** Asks the log, as its node does all the time, until something is so. */
    void await(BooleanSupplier condition, String what) {
        Poll.await(what, () -> {
            poll();
            return condition.getAsBoolean();
        });
    }

    private void poll() {
        storage.log().pollPersisted((index, term) -> {
            assertEquals(term, terms.get(index), "reported in the term it was appended in");
            durable.putAll(terms.headMap(index, true));
        });
    }

    /** Checks that a storage that was opened after all this holds what was promised, and nothing that never was. */
    public void assertKept(String when, Storage after) {
        final RaftLog log = after.log();
        assertTrue(log.firstIndex() <= mayBeMissing + 1, () -> when + " the log begins at " + log.firstIndex());
        final NavigableMap<Long, Long> found = new TreeMap<>();
        log.read(log.firstIndex(), log.lastIndex(), (index, term, kind, buffer, offset, length) -> {
            assertEquals(index, buffer.getLong(offset), () -> when + " entry " + index + " holds another's command");
            found.put(index, term);
            return true;
        });
        durable.tailMap(log.firstIndex(), true).forEach((index, term) -> assertEquals(term, found.get(index),
            () -> when + " entry " + index + " was acknowledged"));
        found.forEach((index, term) -> assertTrue(everAppended.contains(Map.entry(index, term)),
            () -> when + " entry " + index + " of term " + term + " was never appended"));
        final Vote now = new Vote(after.votes().currentTerm(), after.votes().votedFor());
        assertTrue(everAsked.contains(now), () -> when + " it holds a vote never cast: " + now);
        assertTrue(now.equals(vote) || now.term() > vote.term(),
            () -> when + " it holds " + now + ", cast was " + vote);
    }
}
