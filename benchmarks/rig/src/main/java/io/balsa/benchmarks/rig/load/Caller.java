package io.balsa.benchmarks.rig.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

import org.HdrHistogram.Histogram;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The one thread that calls a subject, and what it saw: how long each operation took, from the moment it was handed
 * over (closed loop) or should have been (open loop) to its answer.
 *
 * <p>With all slots under way it sleeps until half of them are answered, as a service with one connection does, so that
 * being woken costs once for a group of answers; where each slot is a connection, until one is answered. Where answers
 * come only by polling, it polls, and waits as {@link Subject#polling} says.
 */
public final class Caller implements Answers {
    /** So many operations may be under way at once. */
    public static final int MAX_OUTSTANDING = 8192;

    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long MAX_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long TRY_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long LATE_ANSWERS_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(2);

    private final Subject subject;
    private final Slot[] slots = new Slot[MAX_OUTSTANDING];
    private final ManyToOneConcurrentArrayQueue<Slot> answered = new ManyToOneConcurrentArrayQueue<>(MAX_OUTSTANDING);
    private final Slot[] free = new Slot[MAX_OUTSTANDING];
    private final IdleStrategy polling;
    private final Histogram latencies = new Histogram(MAX_NS, 3);
    private final Thread thread = Thread.currentThread();
    /** Null outside an open loop. */
    private Timeline timeline;
    private int freeCount;
    private int outstanding;
    private int nextCommand;
    private volatile int wakeAt = Integer.MAX_VALUE;
    private volatile String failure;
    private volatile boolean trying;

    /** Operations are handed over by the thread that makes the caller. */
    public Caller(Subject subject) {
        this.subject = subject;
        polling = subject.polling();
        for (int number = 0; number < slots.length; number++) {
            slots[number] = new Slot(number);
        }
    }

    private static final class Slot {
        private final int number;
        private boolean underWay;
        private int operation;
        private long startNs;
        private long endNs;

        Slot(int number) {
            this.number = number;
        }
    }

    /** What is asked of the subject. */
    public interface Operation {
        boolean offer(int slot) throws Exception;
    }

    @Override
    public void done(int number) {
        final Slot slot = slots[number];
        slot.endNs = System.nanoTime();
        answered.offer(slot);
        if (answered.size() >= wakeAt) {
            wakeAt = Integer.MAX_VALUE;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void failed(int number, String why) {
        if (!trying) {
            failure = why;
            LockSupport.unpark(thread);
        }
    }

    /** One write after the other, of these commands in turn. */
    public Operation writes(Command[] commands) {
        return slot -> subject.propose(slot, commands[nextCommand++ & (commands.length - 1)]);
    }

    /**
     * Keeps {@code width} operations under way for {@code ns}, and waits for the last of them. Returns how long they
     * took; the histogram is overwritten by the next run.
     */
    public Histogram closedLoop(Operation operation, int width, long ns) throws Exception {
        return closedLoopWhile(operation, width, elapsedNs -> elapsedNs < ns);
    }

    /** Does the same for as long as a condition holds, which is given the nanoseconds since the start. */
    Histogram closedLoopWhile(Operation operation, int width, LongPredicate goesOn) throws Exception {
        begin(width);
        final long startNs = System.nanoTime();
        long now = startNs;
        while (goesOn.test(now - startNs)) {
            final Slot slot = freeSlot(width);
            now = System.nanoTime();
            slot.startNs = now;
            hand(operation, slot);
        }
        drain();
        return latencies;
    }

    /** Writes each command once, with at most {@code width} under way, and waits for the last of them. */
    public void writeOnce(Command[] commands, int width) throws Exception {
        begin(width);
        for (Command command : commands) {
            final Slot slot = freeSlot(width);
            slot.startNs = System.nanoTime();
            hand(number -> subject.propose(number, command), slot);
        }
        drain();
    }

    /**
     * Hands over the operations that a timeline plans, whether or not earlier ones were answered; an operation
     * that comes late because the caller was held up counts from when it should have been.
     * The caller gives up on a subject that is still behind two seconds after the end: the operations that were never
     * sent count as answered when the last of the others was.
     *
     * @return how many were never sent
     */
    public int openLoop(Operation operation, Timeline planned) throws Exception {
        begin(MAX_OUTSTANDING);
        timeline = planned;
        final long giveUpNs = planned.span().toNs() + CATCH_UP_NS;
        int sent = 0;
        for (; sent < planned.count() && System.nanoTime() - giveUpNs < 0; sent++) {
            awaitTime(planned.dueNs(sent));
            final Slot slot = freeSlot(1);
            slot.operation = sent;
            slot.startNs = planned.dueNs(sent);
            hand(operation, slot);
            if (planned.dueNs(sent + 1) != slot.startNs) { // a burst travels together
                subject.poll(); // also while the caller is behind, and never waits
            }
        }
        drain();
        final long endNs = System.nanoTime();
        for (int unsent = sent; unsent < planned.count(); unsent++) {
            planned.answered(unsent, endNs);
        }
        return planned.count() - sent;
    }

    /**
     * Hands over an operation every 5 ms until one of them is answered; returns the time of that, on the monotonic
     * clock. Refusals, and operations of which nothing is heard, do not matter here.
     */
    public long firstAnswer(Operation operation) {
        trying = true;
        final long startNs = System.nanoTime();
        Slot first = null;
        for (long tryAtNs = startNs; first == null; first = answerTo(startNs)) {
            final long now = System.nanoTime();
            if (now - startNs > GIVE_UP_NS) {
                throw new IllegalStateException("no answer to any operation for 60 s");
            }
            if (now - tryAtNs >= 0) {
                tryOnce(operation, now);
                tryAtNs = now + TRY_AGAIN_NS;
            }
            subject.poll();
            LockSupport.parkNanos(POLL_NS);
        }
        final long answerNs = first.endNs;
        while (System.nanoTime() - answerNs < LATE_ANSWERS_NS) {
            subject.poll();
            answered.clear();
            LockSupport.parkNanos(POLL_NS);
        }
        trying = false;
        return answerNs;
    }

    /** The next answer to something handed over since then, or null; earlier ones may still come. */
    private Slot answerTo(long sinceNs) {
        Slot answer = answered.poll();
        while (answer != null && answer.startNs - sinceNs < 0) {
            answer = answered.poll();
        }
        return answer;
    }

    private void tryOnce(Operation operation, long now) {
        final Slot slot = slots[nextCommand & (MAX_OUTSTANDING - 1)];
        slot.startNs = now;
        try {
            operation.offer(slot.number);
        } catch (Exception refused) { // there is no leader, for instance
            nextCommand++;
        }
    }

    private void begin(int width) {
        for (freeCount = 0; freeCount < width; freeCount++) {
            free[freeCount] = slots[freeCount];
        }
        outstanding = 0;
        timeline = null;
        latencies.reset();
    }

    @SuppressWarnings("ThreadPriorityCheck") // nothing relies on it: the nodes may need this processor
    private void hand(Operation operation, Slot slot) throws Exception {
        outstanding++;
        slot.underWay = true;
        while (!operation.offer(slot.number)) {
            if (failure != null) {
                throw new IllegalStateException("an operation failed: " + failure);
            }
            if (System.nanoTime() - slot.startNs > GIVE_UP_NS) {
                throw new IllegalStateException("an operation was not taken for 60 s");
            }
            if (collect() + subject.poll() == 0) {
                Thread.yield();
            }
        }
    }

    /** Sleeps, although it then wakes a little late: spinning would take one of few cores from the subject. */
    private void awaitTime(long dueNs) {
        polling.reset();
        for (long left = dueNs - System.nanoTime(); left > 0; left = dueNs - System.nanoTime()) {
            final int work = subject.poll() + collect();
            if (subject.isPolled() && outstanding > 0) {
                polling.idle(work);
            } else {
                LockSupport.parkNanos(left);
            }
        }
    }

    private Slot freeSlot(int width) {
        collect();
        if (freeCount == 0) {
            await(subject.answersAwaited(width));
        }
        return free[--freeCount];
    }

    private void drain() {
        collect();
        while (outstanding > 0) {
            await(outstanding);
        }
    }

    /** Returns when {@code count} more operations have been answered. */
    private void await(int count) {
        final int target = outstanding - count;
        final long deadline = System.nanoTime() + SILENCE_NS;
        polling.reset();
        while (outstanding > target) {
            if (failure != null) {
                throw new IllegalStateException("an operation failed: " + failure);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(outstanding + " operations without an answer for 20 s");
            }
            if (subject.isPolled()) {
                polling.idle(subject.poll());
            } else {
                sleepUntilAnswered(outstanding - target);
            }
            collect();
        }
    }

    private void sleepUntilAnswered(int count) {
        wakeAt = count;
        if (answered.size() < count && failure == null) {
            LockSupport.parkNanos(this, TimeUnit.SECONDS.toNanos(1));
        }
        wakeAt = Integer.MAX_VALUE;
    }

    private int collect() {
        int collected = 0;
        for (Slot slot = answered.poll(); slot != null; slot = answered.poll()) {
            if (!slot.underWay) {
                continue; // the late answer to a try before this run
            }
            slot.underWay = false;
            latencies.recordValue(Math.min(slot.endNs - slot.startNs, MAX_NS));
            if (timeline != null) {
                timeline.answered(slot.operation, slot.endNs);
            }
            free[freeCount++] = slot;
            collected++;
        }
        outstanding -= collected;
        return collected;
    }
}
