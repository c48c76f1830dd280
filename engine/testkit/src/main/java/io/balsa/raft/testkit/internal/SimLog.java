package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Models one process's open log on a {@link SimDisk}. Operations wait in memory, and reach the disk in order when a
 * force ends, which takes virtual time. A crash loses the unforced operations, except for a prefix in a torn write.
 */
public final class SimLog implements RaftLog {
    private sealed interface Operation {
        void applyTo(LogImage image);

        /** Returns whether the entry survives this operation. */
        default boolean keeps(LogEntry entry) {
            return true;
        }
    }

    private record Append(LogEntry entry) implements Operation {
        @Override
        public void applyTo(LogImage image) {
            image.append(entry);
        }
    }

    private record Truncate(long fromIndex) implements Operation {
        @Override
        public void applyTo(LogImage image) {
            image.truncateFrom(fromIndex);
        }

        @Override
        public boolean keeps(LogEntry entry) {
            return entry.index() < fromIndex;
        }
    }

    private record Compact(long firstIndex) implements Operation {
        @Override
        public void applyTo(LogImage image) {
            image.compactTo(firstIndex);
        }
    }

    private record Reset(LogEntry base) implements Operation {
        @Override
        public void applyTo(LogImage image) {
            image.resetTo(base);
        }

        /** Only the base and its predecessors survive, since the snapshot covers just those. */
        @Override
        public boolean keeps(LogEntry entry) {
            LogEntry own = base;
            while (own != null && own.index() > entry.index()) {
                own = own.previous();
            }
            return own != null && own.chain() == entry.chain();
        }
    }

    private static final int MARGIN = 24;
    /** How many leading bytes of an entry's buffer are overwritten after each read. */
    private static final int SPOILED = 64;
    /** The bytes that an entry counts beyond its command towards the {@code keepBytes} of {@link #compact}. */
    private static final long ENTRY_OVERHEAD = 32;

    private final SimDisk disk;
    private final Schedule schedule;
    private final RandomGenerator random;
    private final KillSwitch killSwitch;
    private final Runnable wake;
    private final LogImage memory;
    private final LogImage recovered;
    private final List<Operation> pending = new ArrayList<>();
    private final List<Operation> beingForced = new ArrayList<>();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[4096]);
    /** The unforced configurations under {@code MEMORY_QUORUM}. Unlike other entries, they count only once forced. */
    private final Deque<LogEntry> unforcedConfigurations = new ArrayDeque<>();
    private int unforcedTruncations;
    private long pendingBytes;
    private long roomGranted;
    private boolean forcing;
    private boolean inBatch;
    /** How many of the last pending operations wait for the end of their batch. */
    private int held;
    private LogEntry report;
    private LogEntry inScratch;
    private boolean appended;
    private String failure;
    private boolean closed;

    SimLog(SimDisk disk, Schedule schedule, RandomGenerator random, KillSwitch killSwitch, Runnable wake) {
        this.disk = disk;
        this.schedule = schedule;
        this.random = random;
        this.killSwitch = killSwitch;
        this.wake = wake;
        this.memory = disk.image().copy();
        this.recovered = disk.image().copy();
    }

    /** Returns the log as the node sees it, including the unforced entries. */
    public LogImage memory() {
        return memory;
    }

    @Override
    public long firstIndex() {
        return memory.firstIndex();
    }

    @Override
    public long baseTerm() {
        return firstIndex() == 1 ? 0 : memory.get(firstIndex() - 1).term();
    }

    @Override
    public long lastIndex() {
        return memory.lastIndex();
    }

    @Override
    public void recoveredTerms(TermRunConsumer consumer) {
        long first = recovered.firstIndex();
        for (long index = first; index <= recovered.lastIndex(); index++) {
            final LogEntry next = recovered.get(index + 1);
            if (next == null || next.term() != recovered.get(index).term()) {
                consumer.onRun(recovered.get(index).term(), first, index);
                first = index + 1;
            }
        }
    }

    @Override
    public void recoveredConfigurations(EntryConsumer consumer) {
        for (long index = recovered.firstIndex(); index <= recovered.lastIndex(); index++) {
            final LogEntry entry = recovered.get(index);
            if (entry.isConfiguration() && !handOver(entry, consumer)) {
                return;
            }
        }
    }

    @Override
    public int maxCommandLength() {
        return disk.maxCommandLength();
    }

    @Override
    public Room roomFor(int bytes) {
        requireOpen();
        if (disk.isFull()) {
            return Room.DISK_FULL;
        }
        if (pendingBytes + bytes > disk.pendingLimit() || (bytes > 0 && random.nextDouble() < disk.faults().busy())) {
            return Room.BUSY;
        }
        roomGranted = Math.max(roomGranted, pendingBytes + bytes);
        return Room.YES;
    }

    @Override
    public long append(long term, byte kind, DirectBuffer command, int offset, int length) {
        requireOpen();
        killSwitch.onCall();
        if (random.nextDouble() < disk.faults().failedForce() / 4 && killSwitch.mayFire()) {
            failForce(); // as if on the log thread, just before this call
        }
        requireSound();
        if (length > disk.maxCommandLength()) {
            throw new IllegalArgumentException("command of " + length + " bytes, at most " + disk.maxCommandLength());
        }
        if (term < 1 || kind < NO_OP || kind > SESSION
            || (memory.last() != null && term < memory.last().term())) {
            throw new Violation("append of term " + term + ", kind " + kind + " after " + memory.last());
        }
        if (kind != NO_OP && pendingBytes + length > Math.max(roomGranted, disk.pendingLimit())) {
            throw new Violation("append of " + length + " bytes where there is no room");
        }
        final byte[] bytes = new byte[length];
        command.getBytes(offset, bytes);
        final LogEntry entry = new LogEntry(memory.last(), term, kind, bytes, Mix.bytes(command, offset, length));
        memory.append(entry);
        disk.observer().onAppend(disk.nodeId(), entry);
        pendingBytes += length;
        if (kind == CONFIGURATION && disk.countsInMemory()) {
            unforcedConfigurations.add(entry);
        }
        appended |= unforcedConfigurations.isEmpty();
        enqueue(new Append(entry));
        return entry.index();
    }

    @Override
    public void truncateFrom(long index) {
        requireOpen();
        killSwitch.onCall();
        requireSound();
        if (index < firstIndex() || index > memory.lastIndex() + 1) {
            throw new Violation("truncateFrom(" + index + ") of a log that holds " + firstIndex() + ".."
                + memory.lastIndex());
        }
        disk.observer().onTruncate(disk.nodeId(), memory, index);
        memory.truncateFrom(index);
        unforcedConfigurations.removeIf(entry -> entry.index() >= index);
        unforcedTruncations++;
        enqueue(new Truncate(index));
    }

    @Override
    public boolean compact(long index, long keepBytes) {
        requireOpen();
        killSwitch.onCall();
        requireSound();
        if (index < firstIndex()) {
            return true;
        }
        if (index > memory.lastIndex() || !durablyHolds(memory.get(index))) {
            throw new Violation("compact(" + index + ") of n" + disk.nodeId() + "'s log, where it is not durable");
        }
        if (!disk.standsFor(index, memory)) {
            throw new Violation("compact(" + index + ") of n" + disk.nodeId() + "'s log: no snapshot stands for it");
        }
        long first = index + 1;
        long kept = 0;
        while (first > firstIndex() && kept + size(first - 1) <= keepBytes) {
            kept += size(--first);
        }
        if (first > firstIndex()) {
            enqueue(new Compact(first));
        }
        return true;
    }

    private long size(long index) {
        return ENTRY_OVERHEAD + memory.get(index).command().length;
    }

    @Override
    public void reset(long index, long term) {
        requireOpen();
        killSwitch.onCall();
        requireSound();
        final LogEntry base = disk.entry(index, term);
        if (memory.holds(base) && memory.firstIndex() <= index + 1) {
            throw new Violation("reset(" + index + ") of n" + disk.nodeId() + "'s log, which leads there");
        }
        memory.resetTo(base);
        unforcedConfigurations.clear();
        if (!disk.standsFor(index, memory)) {
            throw new Violation("reset(" + index + ") of n" + disk.nodeId() + "'s log, and no snapshot stands for it");
        }
        unforcedTruncations++;
        enqueue(new Reset(base));
    }

    /** Keeps further operations from the disk until {@link #release}. */
    void hold() {
        inBatch = true;
    }

    void release() {
        inBatch = false;
        if (held > 0) {
            held = 0;
            planForce();
        }
    }

    private void enqueue(Operation operation) {
        pending.add(operation);
        if (inBatch) {
            held++;
        } else {
            planForce();
        }
    }

    private void planForce() {
        if (!forcing && failure == null) {
            forcing = true;
            // A real log thread wakes after a short delay, in which more operations gather.
            schedule.after(1 + random.nextInt(20_000), this::beginForce);
        }
    }

    private void beginForce() {
        // A real log thread may begin a force in the middle of a cycle, and so split that cycle's appends.
        final int ready = pending.size() - held;
        final int taken = random.nextBoolean() ? ready : 1 + random.nextInt(ready);
        beingForced.addAll(pending.subList(0, taken));
        pending.subList(0, taken).clear();
        schedule.after(disk.drawLogForceTime(), this::endForce);
    }

    private void endForce() {
        if (closed || failure != null || killSwitch.fired()) {
            return;
        }
        if (random.nextDouble() < disk.faults().failedForce() && killSwitch.mayFire()) {
            failForce();
            return;
        }
        for (final Operation operation : beingForced) {
            operation.applyTo(disk.image());
            switch (operation) {
                case Append append -> {
                    report = append.entry;
                    pendingBytes -= append.entry.command().length;
                    roomGranted -= append.entry.command().length;
                }
                case Truncate truncate -> unforcedTruncations--;
                case Compact compact -> compact.applyTo(memory);
                case Reset reset -> {
                    unforcedTruncations--;
                    report = null; // an entry of the same index and term may be appended behind it
                }
            }
        }
        beingForced.clear();
        forcing = pending.size() > held;
        if (forcing) {
            beginForce();
        }
        disk.observer().onForced(disk.nodeId(), disk.image().last());
        wake.run();
    }

    private void failForce() {
        failure = "force of n" + disk.nodeId() + "'s log failed; replace the disk and restart";
        wake.run();
    }

    @Override
    public long read(long firstIndex, long lastIndex, EntryConsumer consumer) {
        requireOpen();
        if (firstIndex < firstIndex() || lastIndex > memory.lastIndex()) {
            throw new Violation("read(" + firstIndex + ", " + lastIndex + ") of a log that holds " + firstIndex()
                + ".." + memory.lastIndex());
        }
        for (long index = firstIndex; index <= lastIndex; index++) {
            if (!handOver(memory.get(index), consumer)) {
                return index - 1;
            }
        }
        return Math.max(lastIndex, firstIndex - 1);
    }

    private boolean handOver(LogEntry entry, EntryConsumer consumer) {
        final int length = entry.command().length;
        if (scratch.capacity() < length + MARGIN) {
            scratch.wrap(new byte[2 * length + MARGIN]);
        }
        // A long entry is read once for each part that is sent: only its spoiled beginning is copied again.
        scratch.putBytes(MARGIN, entry.command(), 0, entry == inScratch ? Math.min(length, SPOILED) : length);
        inScratch = entry;
        final boolean taken = consumer.onEntry(entry.index(), entry.term(), entry.kind(), scratch, MARGIN, length);
        // Exposes a consumer that keeps the buffer beyond the call.
        scratch.setMemory(MARGIN, Math.min(length, SPOILED), (byte) 0x5A);
        return taken;
    }

    @Override
    public int pollPersisted(PersistedConsumer consumer) {
        requireOpen();
        requireSound();
        if (disk.countsInMemory()) {
            return pollAppended(consumer);
        }
        if (report == null || unforcedTruncations > 0) {
            return 0;
        }
        final LogEntry newest = report;
        report = null;
        consumer.onPersisted(newest.index(), newest.term());
        return 1;
    }

    private int pollAppended(PersistedConsumer consumer) {
        final LogEntry waiting = firstUnforcedConfiguration();
        final LogEntry newest = waiting == null ? memory.last() : waiting.previous();
        if (!appended || newest == null) {
            return 0;
        }
        appended = false;
        consumer.onPersisted(newest.index(), newest.term());
        return 1;
    }

    /** Returns the first entry that does not count although it is in memory, or null. */
    private LogEntry firstUnforcedConfiguration() {
        while (!unforcedConfigurations.isEmpty() && durablyHolds(unforcedConfigurations.getFirst())) {
            unforcedConfigurations.removeFirst();
            appended = true; // what was appended behind it counts now
        }
        return unforcedConfigurations.peekFirst();
    }

    /** Returns the entries that count under {@code MEMORY_QUORUM}: all before the first unforced configuration. */
    LogImage countedInMemory() {
        final LogEntry waiting = firstUnforcedConfiguration();
        if (waiting == null) {
            return memory;
        }
        final LogImage counted = memory.copy();
        counted.truncateFrom(waiting.index());
        return counted;
    }

    @Override
    public long forcedIndex() {
        long index = Math.min(memory.lastIndex(), disk.image().lastIndex());
        while (index >= firstIndex() && !durablyHolds(memory.get(index))) {
            index--;
        }
        return Math.max(index, firstIndex() - 1);
    }

    /** Returns whether the entry is on the disk, and no pending truncation or reset will remove it. */
    boolean durablyHolds(LogEntry entry) {
        return disk.image().holds(entry)
            && (unforcedTruncations == 0 || (keeps(beingForced, entry) && keeps(pending, entry)));
    }

    private static boolean keeps(List<Operation> operations, LogEntry entry) {
        for (final Operation operation : operations) {
            if (!operation.keeps(entry)) {
                return false;
            }
        }
        return true;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Crashes the log. Only the first {@code survivors} unforced operations reach the disk. */
    void crash(int survivors) {
        disk.endsUncleanly(countedInMemory());
        end(survivors);
    }

    private void end(int survivors) {
        closed = true;
        int left = survivors;
        for (final List<Operation> operations : List.of(beingForced, pending)) {
            for (final Operation operation : operations) {
                if (left-- > 0) {
                    operation.applyTo(disk.image());
                }
            }
        }
    }

    int unforced() {
        return beingForced.size() + pending.size();
    }

    @Override
    public void close() {
        if (closed || killSwitch.fired()) {
            return;
        }
        if (failure == null) {
            end(Integer.MAX_VALUE);
        } else {
            crash(0);
        }
    }

    private void requireSound() {
        if (failure != null) {
            throw new StorageException(failure);
        }
    }

    private void requireOpen() {
        if (closed && !killSwitch.fired()) {
            throw new Violation("n" + disk.nodeId() + " uses its log after closing it");
        }
    }
}
