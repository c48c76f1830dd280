package io.balsa.raft.internal.thread;

import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VoteStore;

/**
 * Forces votes on a thread of its own, while the calling loop waits and keeps the transport alive. A vote must be
 * durable before the member sends anything more, and a disk may take seconds. The core gets no input meanwhile.
 */
public final class OffLoopVotes implements VoteStore, AutoCloseable {
    private static final long MAX_SLEEP_NS = 10_000_000;
    private static final long SHORT_PARK_NS = 50_000;

    private final VoteStore store;
    private final Transport transport;
    private final Optional<Transport.Bell> bell;
    private final Thread writer;
    private final Runnable guardedWrite = ThreadGuard.ending(this::write, thrown -> this.failure = thrown);
    private Runnable whileWaiting = () -> {};

    /** This field and the next two hold the request for the writer thread. Setting {@code asked} publishes them. */
    private long term;
    private int votedFor;
    private boolean promotes;
    /** The failure of the last request, or null. Clearing {@code asked} publishes it. */
    private Throwable failure;
    /** True from the request for a vote until the writer thread has stored it or failed. */
    private volatile boolean asked;
    private volatile boolean closed;

    /** Wraps {@code store}, and makes an unstarted writer thread called {@code name}. */
    public OffLoopVotes(VoteStore store, Transport transport, String name) {
        this.store = store;
        this.transport = transport;
        bell = transport.bell();
        writer = Thread.ofPlatform().name(name).daemon().unstarted(this::runWriter);
    }

    /**
     * Starts the writer thread. Until then the caller forces its votes itself. The loop runs {@code whileWaiting} again
     * and again during each force.
     */
    public void start(Runnable whileWaiting) {
        this.whileWaiting = whileWaiting;
        writer.start();
    }

    @Override
    public long currentTerm() {
        return store.currentTerm();
    }

    @Override
    public int votedFor() {
        return store.votedFor();
    }

    /**
     * Has the writer thread force the term and the vote to disk, and blocks until it has. A failure of the store is
     * thrown here.
     */
    @Override
    public void persist(long currentTerm, int candidateId) {
        persist(currentTerm, candidateId, false);
    }

    /** Stores the vote and blocks as {@code persist} does, and makes this member a voter in the same write. */
    @Override
    public void promote(long currentTerm, int candidateId) {
        persist(currentTerm, candidateId, true);
    }

    /**
     * Stores durably that this directory has lost votes, and that its runs count from at least {@code bootCounter}. It
     * writes on the calling thread, which may block since the member stops afterwards.
     */
    @Override
    public void demote(long bootCounter) {
        store.demote(bootCounter);
    }

    private void persist(long currentTerm, int candidateId, boolean promote) {
        term = currentTerm;
        votedFor = candidateId;
        promotes = promote;
        if (writer.getState() == Thread.State.NEW) { // a sole voter begins an unsafe recovery while it is assembled
            Threads.uninterrupted(this::write);
            return;
        }
        failure = null;
        asked = true;
        LockSupport.unpark(writer);
        while (asked) {
            Thread.interrupted(); // A factory's thread may have its interrupt flag set, which ends each sleep.
            final int work = transport.doWork();
            whileWaiting.run();
            if (bell.isEmpty()) {
                LockSupport.parkNanos(this, SHORT_PARK_NS);
            } else if (work == 0) { // a transport that has worked may have left its timers to the next call
                bell.get().await(MAX_SLEEP_NS);
            }
        }
        if (failure != null) {
            throw failure instanceof RuntimeException own ? own
                : new StorageException("the vote in term " + term + " could not be forced (" + Causes.of(failure)
                    + "): this node stops, since it cannot know what its disk holds", failure);
        }
    }

    private void write() {
        if (promotes) {
            store.promote(term, votedFor);
        } else {
            store.persist(term, votedFor);
        }
    }

    private void runWriter() {
        while (!closed) {
            if (asked) {
                guardedWrite.run();
                Thread.interrupted(); // An interrupt flag that the store left set would end each park at once.
                asked = false;
                if (bell.isPresent()) { // linking a lambda would need heap
                    bell.get().ring();
                }
            } else {
                LockSupport.park(this);
            }
        }
    }

    /** Stops the writer thread, and waits for a force under way, so that the caller may then close the files. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(writer);
        Threads.join(writer);
    }
}
