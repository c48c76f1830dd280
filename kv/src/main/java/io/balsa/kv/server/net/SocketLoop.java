package io.balsa.kv.server.net;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.RaftException;

/**
 * Serves many connections on one thread, as long as none of them has to be waited for: a command then costs one read,
 * one write and no change of threads of its own. What waits goes on in a virtual thread of its connection.
 */
public final class SocketLoop implements AutoCloseable {
    /** Owns a socket that the loop watches. The loop's thread calls these methods. */
    public interface Handler {
        /** Takes note that the socket can be read, or written by the thread that waits for that. */
        void ready();

        /** Moves the wait for overdue answers to another thread, and tells whether it still waits for some here. */
        boolean checkOverdue(long nowNs);

        /** Ends the connection, whatever is under way. */
        void abandon();
    }

    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.SocketLoop");
    private static final int READ_BYTES = 16 << 10;
    /** So many before the sockets have their turn. */
    private static final int MAX_TASKS_PER_TURN = 1_024;
    /** How often to look for connections whose answers do not come. */
    private static final long CHECK_MS = 100;
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(CHECK_MS);

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** Set before the last look at the tasks, so that either side sees the other. */
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Runnable afterTurn;
    private final byte[] buffer = new byte[READ_BYTES];
    private final Consumer<SelectionKey> ready = this::ready;
    /** Whether a connection waits for answers, and when to look whether they are overdue. */
    private boolean answersDue;
    private long checkAtNs = System.nanoTime();
    private volatile boolean closed;
    private volatile boolean ended;

    /** Runs {@code afterTurn} on its thread whenever it has served the sockets and tasks that were ready. */
    public SocketLoop(String name, Runnable afterTurn) {
        this.afterTurn = afterTurn;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new RaftException("cannot wait for clients (" + Causes.of(e)
                + "); this process may need more file descriptors", e);
        }
        thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    Selector selector() {
        return selector;
    }

    /** A connection waits for answers: {@link Handler#look} will be asked. On the thread of the loop. */
    public void expectAnswers() {
        answersDue = true;
    }

    /** For what was just read, until the next read of any connection. */
    public byte[] buffer() {
        return buffer;
    }

    public boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Runs this soon on the thread of the loop; at once on this thread when the loop has ended. For any thread. */
    public void execute(Runnable task) {
        tasks.add(task);
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
        if (ended && tasks.remove(task)) {
            task.run();
        }
    }

    private void run() {
        try (selector) {
            while (!closed) {
                try {
                    turn();
                } catch (RuntimeException | Error e) { // such as no memory: whoever is told of such things decides
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
                }
            }
            selector.keys().forEach(key -> connection(key).abandon());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.ERROR, "cannot wait for the sockets of clients any more; restart this node", e);
        }
        ended = true; // from here on either this finds a task, or the thread that brings it
        while (!tasks.isEmpty()) {
            runTasks();
        }
    }

    private void turn() throws IOException {
        asleep.set(true);
        if (tasks.isEmpty()) {
            selector.select(ready, answersDue ? CHECK_MS : 0); // 0: for ever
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

    private void checkOverdue(long nowNs) {
        if (nowNs - checkAtNs >= 0) {
            checkAtNs = nowNs + CHECK_NS;
            answersDue = false;
            for (final SelectionKey key : selector.keys()) {
                answersDue |= connection(key).checkOverdue(nowNs);
            }
        }
    }

    private void ready(SelectionKey key) {
        if (asleep.getPlain()) {
            asleep.set(false);
        }
        connection(key).ready();
    }

    private void runTasks() {
        Runnable task = tasks.poll();
        for (int done = 1; task != null; done++) {
            perform(task);
            task = done < MAX_TASKS_PER_TURN ? tasks.poll() : null;
        }
    }

    /** The connections of the others have nothing to do with an error in one. */
    private static void perform(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "a client could not be served", e);
        }
    }

    private static Handler connection(SelectionKey key) {
        return (Handler) key.attachment();
    }

    /** Ends the thread, and all connections. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }
}
