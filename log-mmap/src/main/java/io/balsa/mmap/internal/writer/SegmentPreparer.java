package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.internal.directory.FileWatch;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.internal.disk.SpareSpace;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.Threads;

/**
 * Allocates the next segment while the present one is being filled. On a full disk it fails here, cleanly, and tries
 * again; a write to an allocated segment cannot run out of space, where a write to a sparse mapping kills with SIGBUS.
 *
 * <p>It also gives back what is not needed: segments before the log's front, the front of the oldest one, and the
 * unused end of those that are full. Segments that {@link SegmentReuse} keeps stand ready in place of new ones.
 * And it is the thread of {@link ZeroedAhead} and {@link FileWatch}, and makes {@link LogLength} durable.
 */
public final class SegmentPreparer implements Runnable {
    private static final System.Logger LOGGER = GuardedLogger.of(SegmentPreparer.class);
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** How often the free space is looked at while files are kept for their reuse. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long an idle log leaves the pool alone. It acknowledges nothing meanwhile, and a force ends the rest. */
    private static final long POOLED_IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ENDED = Long.MIN_VALUE;
    /** Freeing a whole segment at once takes a core and the disk for long enough to delay the log's forces. */
    private static final int GIVE_BACK_STEP = 4 << 20;

    private final Path runDirectory;
    private final long segmentBytes;
    private final SegmentTable segments;
    private final SpareSpace disk;
    private final ZeroedAhead zeros;
    private final LogLength length;
    private final DirectoryForces directories;
    private final SegmentReuse reuse;
    private final FileWatch watch;
    // One of these two does the work, and the other is null.
    private final Thread thread;
    private final PooledTask task;
    /** When {@link #task} is to run again. */
    private volatile long dueNanos;
    /** What the rest after the last step waits for; a thread dump shows it. */
    private Object awaited = this;
    private long retryNanos = FIRST_RETRY_NANOS;
    private volatile Runnable wakeWaiter = () -> {};
    private volatile int wanted;
    private volatile int prepared;
    /** The last segment whose file the log thread may have renamed. Guarded by this. */
    private int claimed;
    /** Whether the log thread has missed the next file. Only the preparer changes {@link #prepared}. */
    private volatile boolean isNextLost;
    private volatile boolean refused;
    private volatile long needed;
    // What was done: segments before this one are cut off, the front is given back up to this place.
    private int completeBefore;
    private long givenBack;
    private boolean removalFailed;
    private volatile boolean stopped;

    public SegmentPreparer(Path runDirectory, int segmentBytes, Recovered recovered, SpareSpace disk, ZeroedAhead zeros,
                           LogLength length, DirectoryForces directories, SegmentReuse reuse, FileWatch watch,
                           String threadName, Optional<Executor> pool) {
        this.runDirectory = runDirectory;
        this.segmentBytes = segmentBytes;
        this.segments = recovered.segments();
        this.disk = disk;
        this.zeros = zeros;
        this.length = length;
        this.directories = directories;
        this.reuse = reuse;
        this.watch = watch;
        this.task = pool.map(chores -> new PooledTask(chores, this::doWhatIsDue)).orElse(null);
        this.thread = task == null ? Thread.ofPlatform().name(threadName).daemon().unstarted(this) : null;
        zeros.setPreparerWake(this::wake);
        length.setPreparerWake(this::wake);
        disk.renewer(this::wake);
    }

    /** Allocates {@code segment} on the caller's thread, and from then on the next ones ahead of time. */
    public void start(int segment) throws IOException {
        prepare(segment);
        prepared = segment;
        wanted = segment + 1;
        completeBefore = segment;
        if (task == null) {
            thread.start();
        } else {
            task.wake();
        }
    }

    private void wake() {
        if (task == null) {
            LockSupport.unpark(thread);
        } else {
            task.wake();
        }
    }

    /** Stands in for the timer that a pool lacks: starts the task if its rest is over. Any thread. */
    public void wakeIfDue(long nowNanos) {
        if (task != null && nowNanos - dueNanos >= 0) {
            task.wake();
        }
    }

    /** Names what to run when a segment is ready. */
    public void waiter(Runnable wake) {
        wakeWaiter = wake;
    }

    /**
     * Gives the log thread the next segment, if its file is allocated, forced and still there. In place of a missing
     * file the library would make a sparse one, and its folders too.
     */
    boolean claim(int segment) {
        if (!isNextReady()) {
            return false;
        }
        final boolean isLost = isLost(segment);
        synchronized (this) {
            claimed = isLost || prepared < segment ? segment - 1 : segment;
            if (claimed == segment) {
                return true;
            }
        }
        if (isLost && watch.look()) {
            isNextLost = true;
            wake();
        }
        return false;
    }

    private boolean isLost(int segment) {
        return FileSpace.isLost(SegmentFiles.preparedFile(runDirectory, segment), segmentBytes);
    }

    /** See {@link SegmentReuse#take}. */
    boolean isReused(int segment) {
        return reuse.take(segment);
    }

    /** See {@link SegmentReuse#expectBytes}. */
    public void expectBytes(long bytes) {
        reuse.expectBytes(bytes);
    }

    /** Whether the segment after the one in use is allocated and forced. */
    public boolean isNextReady() {
        // wanted first: it is raised when a prepared segment is taken, and prepared follows it
        final int segment = wanted;
        return !isNextLost && prepared >= segment;
    }

    /** Whether the last attempt to allocate the wanted segment failed. */
    public boolean isRefused() {
        return refused;
    }

    /** Whether others have taken the space that is kept for what must be written. */
    public boolean isSpareSpent() {
        return disk.isSpent();
    }

    /** The segment before {@code segment} is in use now, so {@code segment} is wanted next. */
    synchronized void want(int segment) {
        wanted = segment;
        wake();
    }

    @Override
    public void run() {
        for (long restNanos = step(); restNanos != ENDED; restNanos = step()) {
            LockSupport.parkNanos(awaited, restNanos);
        }
    }

    private boolean doWhatIsDue() {
        dueNanos = System.nanoTime() + POOLED_IDLE_NANOS; // or a poll meanwhile would cut the next rest short
        for (long restNanos = step(); restNanos != ENDED; restNanos = step()) {
            if (restNanos > 0) {
                dueNanos = System.nanoTime() + restNanos;
                return true;
            }
        }
        return false;
    }

    /** Does a part of each duty, and returns the nanoseconds to rest unless woken, or {@link #ENDED}. */
    private long step() {
        if (stopped || directories.failed()) {
            return ENDED;
        }
        final long nowNanos = System.nanoTime();
        final boolean isLookDue = watch.isDue(nowNanos);
        final long untilLook = watch.lookWhenDue(nowNanos);
        if ((isLookDue || isNextLost) && !watch.isLost()) {
            lookAtKeptSpace();
        }
        if (watch.isLost()) {
            return ENDED;
        }
        final int segment = wanted;
        final boolean failed = prepared < segment && !givesFrontBackFirst() && !tryPrepare(segment);
        final boolean spent = !disk.renew();
        // One at a time: a segment that is wanted meanwhile comes first. And a full disk gets space this way.
        final boolean tidied = !directories.failed() && tidy();
        final long untilForce = length.forceWhenDue();
        awaited = this;
        if (zeros.isDue()) {
            return restAfter(zeros.step());
        }
        if (tidied) {
            return 0;
        }
        if (failed || spent || removalFailed) {
            final long restNanos = retryNanos;
            retryNanos = Math.min(2 * retryNanos, LAST_RETRY_NANOS);
            return restNanos;
        }
        retryNanos = FIRST_RETRY_NANOS;
        return prepared < wanted ? 0 : idleNanos(untilLook, untilForce);
    }

    /** Notices the loss of files that hold only space, so that the space is taken again or a full disk shows. */
    private void lookAtKeptSpace() {
        try {
            for (int segment = wanted; segment <= prepared; segment++) {
                if (isLost(segment) && watch.look()) {
                    dropReadyFrom(segment);
                }
            }
            if (isNextLost) {
                isNextLost = false;
                wakeWaiter.run();
            }
            if (!watch.isLost()) {
                disk.replaceIfLost();
            }
        } catch (IOException | RuntimeException | Error e) {
            // the preparer must go on, and looks again
        }
    }

    /** Gives up a lost file and those behind it, since the ready ones have consecutive numbers. */
    private void dropReadyFrom(int lost) throws IOException {
        final int last = prepared;
        synchronized (this) {
            if (lost <= claimed) {
                return; // it has become a segment
            }
            prepared = lost - 1;
        }
        for (int segment = lost; segment <= last; segment++) {
            reuse.take(segment);
            disk.delete(SegmentFiles.preparedFile(runDirectory, segment));
        }
        LOGGER.log(System.Logger.Level.WARNING, SegmentFiles.preparedFile(runDirectory, lost) + " was removed or cut "
            + "short; it held no entries, and the log takes its space again, so free space elsewhere");
    }

    private long idleNanos(long untilLook, long untilForce) {
        if (task != null && untilForce == LogLength.NOTHING_DUE) {
            return POOLED_IDLE_NANOS;
        }
        final long untilDue = keepsSpace() ? Math.min(untilForce, LOOK_NANOS) : untilForce;
        awaited = untilDue == LogLength.NOTHING_DUE ? watch : length;
        return Math.min(untilDue, untilLook);
    }

    private boolean keepsSpace() {
        return prepared > wanted || (givenBack != needed && reuse.appliesTo(IndexMap.segment(needed)));
    }

    private boolean tryPrepare(int segment) {
        try {
            prepare(segment);
        } catch (IOException | RuntimeException | Error e) {
            // Whatever it is: were this thread to end, the log would say for ever that it is merely busy.
            if (!refused) {
                warn("the next segment cannot be allocated; the log will refuse entries when this one is full, and "
                    + "goes on when there is space", e);
            }
            refused = true;
            return false;
        }
        standReady(segment);
        return true;
    }

    private void standReady(int segment) {
        if (refused) {
            LOGGER.log(System.Logger.Level.INFO, "there is space for the log again in " + runDirectory);
        }
        prepared = segment;
        refused = false;
        wakeWaiter.run();
    }

    private void prepare(int segment) throws IOException {
        final Path file = SegmentFiles.preparedFile(runDirectory, segment);
        try {
            disk.preallocateIfRoom(file, segmentBytes);
            try (FileChannel channel = disk.open(file, StandardOpenOption.WRITE)) {
                zeros.prepare(channel);
                disk.force(channel, true);
            }
            directories.force(runDirectory);
        } catch (IOException e) {
            // What was allocated before the disk was full helps nobody here and may help somebody else.
            try {
                disk.delete(file);
            } catch (IOException kept) {
                e.addSuppressed(kept);
            }
            throw e;
        }
    }

    /** Says what can wait, where it happened, and why; what cannot wait has poisoned the log and is said there. */
    private void warn(String what, Throwable why) {
        if (!directories.failed() && watch.look()) {
            LOGGER.log(System.Logger.Level.WARNING, what + ": " + runDirectory + ": " + Causes.of(why));
        }
    }

    /** What lies before this place may go. */
    public void giveBackBefore(long place) {
        watch.neededFrom(IndexMap.segment(place));
        needed = place;
        wake();
    }

    /** @return whether there was something to give back, and it is done */
    private boolean tidy() {
        try {
            zeros.letGo();
            final long place = needed;
            final Optional<Map.Entry<Integer, Path>> oldest = segments.oldestBefore(IndexMap.segment(place));
            if (oldest.isPresent()) {
                final int segment = oldest.get().getKey();
                if (isKeptWhole(segment, segmentBytes) && disk.isUnshared(oldest.get().getValue())) {
                    reuse(segment, oldest.get().getValue());
                } else if (segments.end(segment) - freed(segment) > 2 * GIVE_BACK_STEP
                    && Files.exists(oldest.get().getValue())) {
                    giveBackStep(segment, freed(segment) + GIVE_BACK_STEP);
                } else {
                    remove(segment, oldest.get().getValue());
                }
            } else if (completeBefore < wanted - 1) {
                cutOff(completeBefore);
                completeBefore++;
            } else if (isFrontDue(place)) {
                final int segment = IndexMap.segment(place);
                giveBackStep(segment, Math.min(IndexMap.payload(place), freed(segment) + GIVE_BACK_STEP));
            } else if (prepared > wanted && reuse.isSpaceShort()) {
                dropLastReady();
            } else {
                removalFailed = false;
                return false;
            }
            removalFailed = false;
            return true;
        } catch (IOException | RuntimeException | Error e) {
            if (!removalFailed) {
                warn("the space of compacted entries cannot be freed; it will be tried again", e);
            }
            removalFailed = true;
            return false;
        }
    }

    /** Returns whether the front of the oldest segment that stays is to be given back, up to a place. */
    private boolean isFrontDue(long place) throws IOException {
        final int segment = IndexMap.segment(place);
        return givenBack != place && segment < completeBefore && !isKeptWhole(segment, 0);
    }

    /** A front that was kept for its file's reuse goes before a new segment takes the log beyond its budget. */
    private boolean givesFrontBackFirst() {
        final long place = needed;
        try {
            return !removalFailed && reuse.appliesTo(IndexMap.segment(place))
                && segments.oldestBefore(IndexMap.segment(place)).isEmpty() && isFrontDue(place);
        } catch (IOException | RuntimeException | Error e) {
            return false; // tidy() meets the same, and says so
        }
    }

    /**
     * Returns whether the oldest segment stays without a hole, to be reused.
     *
     * @param readyBytes what it takes once it stands ready; 0 while it is a part of the log
     */
    private boolean isKeptWhole(int segment, long readyBytes) throws IOException {
        if (freed(segment) > 0 || !reuse.appliesTo(segment)) {
            return false;
        }
        final int inUse = wanted - 1;
        final long complete = segments.bytesBefore(inUse) - (readyBytes > 0 ? segments.bytesBefore(segment + 1) : 0);
        // The next segment counts before it is allocated, unless this file is going to be it.
        final int ahead = Math.max(prepared - inUse, readyBytes > 0 ? 0 : 1);
        return reuse.keeps(segment, complete + (1L + ahead) * segmentBytes + readyBytes);
    }

    /** Takes the oldest segment out of the log as {@link #remove} does, and lets its file stand ready. */
    private void reuse(int segment, Path file) throws IOException {
        final int next = prepared + 1;
        final Path renamed = SegmentFiles.preparedFile(runDirectory, next);
        cutOff(segment);
        disk.rename(file, renamed);
        directories.force(runDirectory);
        segments.remove(segment);
        try {
            if (reuse.prepare(renamed, next)) {
                standReady(next);
            }
        } catch (IOException e) {
            warn("a freed segment cannot be used again, so it is deleted", e);
        } finally {
            if (prepared != next) {
                disk.delete(renamed);
            }
        }
    }

    /** Deletes the last file that stands ready, unless it has become the next one meanwhile. */
    private void dropLastReady() throws IOException {
        final int last = prepared;
        synchronized (this) {
            if (last <= wanted) {
                return;
            }
            prepared = last - 1;
        }
        reuse.take(last);
        disk.delete(SegmentFiles.preparedFile(runDirectory, last));
    }

    /** Oldest first, each durably gone before the next, so that what is left is the log's end at any moment. */
    private void remove(int segment, Path file) throws IOException {
        disk.delete(file);
        final Path directory = file.getParent();
        directories.force(directory);
        segments.remove(segment);
        if (!directory.equals(runDirectory) && !segments.holdsAnyOf(directory)) {
            removeIfEmpty(directory);
        }
    }

    private void removeIfEmpty(Path directory) throws IOException {
        try {
            disk.delete(directory);
        } catch (DirectoryNotEmptyException e) {
            return; // by a file that is none of the log's
        }
        directories.force(directory.getParent());
    }

    /** Gives the unused end of a segment back that is written to no more; if it is still there. */
    private void cutOff(int segment) throws IOException {
        final Path file = SegmentFiles.segmentFile(runDirectory, segment);
        if (Files.exists(file)) {
            try (FileChannel channel = disk.open(file, StandardOpenOption.WRITE)) {
                disk.truncate(channel, segments.end(segment));
            }
        }
    }

    /** Returns up to where the front of this segment was given back. */
    private int freed(int segment) {
        return IndexMap.segment(givenBack) == segment ? IndexMap.payload(givenBack) : 0;
    }

    /**
     * Gives the front of the oldest segment back up to a place. Its header stays, so that a recovery knows the file for
     * what it is. After a whole step this thread rests.
     */
    private void giveBackStep(int segment, int end) throws IOException {
        final long startNanos = System.nanoTime();
        final boolean whole = end - freed(segment) == GIVE_BACK_STEP;
        disk.giveBack(segments.file(segment), SegmentSpace.BEGIN, end - SegmentView.WORD);
        givenBack = IndexMap.location(segment, end);
        if (whole) {
            LockSupport.parkNanos(this, restAfter(System.nanoTime() - startNanos));
        }
    }

    /** Returns how long to rest after a step: as long as it took, unless it met a stall of the disk. */
    static long restAfter(long stepNanos) {
        return Math.min(stepNanos, MAX_REST_NANOS);
    }

    /** See {@link FileWatch#look}. */
    public boolean areFilesInPlace() {
        return watch.look();
    }

    /** Ends the work and gives the unused segments free. */
    public void stop() {
        stopped = true;
        if (task == null) {
            wake();
            Threads.join(thread);
        } else {
            task.awaitEnd();
        }
        try {
            zeros.close();
            length.close();
            if (watch.isLost()) {
                return;
            }
            for (int unused = Math.min(wanted, prepared); unused <= prepared; unused++) {
                disk.delete(SegmentFiles.preparedFile(runDirectory, unused));
            }
            disk.release();
        } catch (IOException e) {
            warn("an unused segment cannot be deleted; the next start does it", e);
        }
    }
}
