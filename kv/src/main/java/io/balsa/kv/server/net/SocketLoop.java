package io.balsa.kv.server.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.RaftException;
import org.agrona.CloseHelper;

/**
 * Serves many connections on one selector thread, which never blocks for any of them. A command thus costs one read and
 * one write, and no thread switch of its own. A connection that has to block continues on a virtual thread.
 */
public final class SocketLoop implements AutoCloseable {
    /** Owns a socket that the loop watches. The loop's thread calls these methods. */
    public interface Handler {
        /** Handles a selector event: the socket is readable, or is writable for a thread that waits for that. */
        void ready();

        /**
         * Moves the connection to another thread if its answers are overdue. Returns true if it still awaits answers on
         * the loop.
         */
        boolean checkOverdue(long nowNs);

        /** Ends the connection, whatever is under way. */
        void abandon();
    }

    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.SocketLoop");
    private static final int READ_BYTES = 16 << 10;
    /** Bounds the tasks between two selects, so that tasks cannot starve the sockets. */
    private static final int MAX_TASKS_PER_TURN = 1_024;
    /** The interval between two checks for connections whose answers are overdue. */
    private static final long CHECK_MS = 100;
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(CHECK_MS);

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The loop sets this before it checks {@code tasks}, so it sees a new task or {@link #execute} wakes it. */
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Runnable afterTurn;
    private final byte[] buffer = new byte[READ_BYTES];
    private final Consumer<SelectionKey> ready = this::ready;
    /** Whether some connection awaits answers. If so, the next check for overdue ones is at {@code checkAtNs}. */
    private boolean answersDue;
    private long checkAtNs = System.nanoTime();
    private volatile boolean closed;
    private volatile boolean ended;

    /**
     * Creates a loop whose thread runs {@code afterTurn} whenever it has served the ready sockets and tasks.
     *
     * @param onFailure gets what has ended the loop, as the report of a {@link ThreadGuard}
     */
    public SocketLoop(String name, Runnable afterTurn, Consumer<Throwable> onFailure) {
        this.afterTurn = afterTurn;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new RaftException("cannot wait for clients (" + Causes.of(e)
                + "); this process may need more file descriptors", e);
        }
        thread = Thread.ofPlatform().daemon().name(name).unstarted(ThreadGuard.ending(this::run, onFailure));
    }

    public void start() {
        thread.start();
    }

    Selector selector() {
        return selector;
    }

    /** Schedules calls of {@link Handler#checkOverdue}, since a connection awaits answers. For the loop's thread. */
    public void expectAnswers() {
        answersDue = true;
    }

    /** Returns the read buffer that all connections of this loop share. The next read of any overwrites it. */
    public byte[] buffer() {
        return buffer;
    }

    public boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /**
     * Queues {@code task} for the loop's thread, or runs it at once if the loop has ended. Any thread may call this.
     */
    public void execute(Runnable task) {
        tasks.add(task);
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
        if (ended && tasks.remove(task)) {
            task.run();
        }
    }

    /**
     * Serves until {@code close}, a full heap or an I/O error of the selector. Then it abandons all connections,
     * closes the selector, and runs the remaining tasks.
     */
    private void run() {
        try (selector) {
            try {
                serveUntilClosed();
            } finally {
                selector.keys().forEach(key -> handlerOf(key).abandon());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot wait for the sockets of clients any more", e);
        } finally {
            ended = true; // from now on, either the drain below or execute() runs each task
            while (!tasks.isEmpty()) {
                runTasks();
            }
        }
    }

    /** Runs turns until {@code close}. It passes unchecked failures to the thread's handler, and throws a full heap. */
    private void serveUntilClosed() throws IOException {
        while (!closed) {
            try {
                turn();
            } catch (RuntimeException | Error e) {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
                if (ThreadGuard.isFullHeap(e)) {
                    throw e; // a task may be lost, and what the connections share may be torn
                }
            }
        }
    }

    /** Waits for socket events or tasks, serves them, runs {@code afterTurn}, and checks for overdue answers. */
    private void turn() throws IOException {
        asleep.set(true);
        if (tasks.isEmpty()) {
            selector.select(ready, answersDue ? CHECK_MS : 0); // 0 means no timeout
        } else {
            selector.selectNow(ready);
        }
        asleep.set(false);
        runTasks();
        afterTurn.run();
        if (answersDue) {
            checkOverdue(System.nanoTime());
        }
    }

    /** Asks every handler for overdue answers and recomputes {@code answersDue}, at most once per {@code CHECK_MS}. */
    private void checkOverdue(long nowNs) {
        if (nowNs - checkAtNs >= 0) {
            checkAtNs = nowNs + CHECK_NS;
            answersDue = false;
            for (final SelectionKey key : selector.keys()) {
                answersDue |= handlerOf(key).checkOverdue(nowNs);
            }
        }
    }

    /** Clears {@code asleep}, which spares {@code execute} a wake-up, and passes the event to the key's handler. */
    private void ready(SelectionKey key) {
        if (asleep.getPlain()) {
            asleep.set(false);
        }
        handlerOf(key).ready();
    }

    /** Runs up to {@code MAX_TASKS_PER_TURN} queued tasks, and leaves the rest in the queue. */
    private void runTasks() {
        Runnable task = tasks.poll();
        for (int done = 1; task != null; done++) {
            perform(task);
            task = done < MAX_TASKS_PER_TURN ? tasks.poll() : null;
        }
    }

    /** Runs {@code task} and logs its exception, so that one connection's failure does not affect the others. */
    private static void perform(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "a client could not be served", e);
        }
    }

    private static Handler handlerOf(SelectionKey key) {
        return (Handler) key.attachment();
    }

    /** Asks the loop's thread to end all connections and stop. Does not wait for that. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        if (thread.getState() == Thread.State.NEW) { // a started thread closes it at its end
            CloseHelper.quietClose(selector);
        }
    }
}
