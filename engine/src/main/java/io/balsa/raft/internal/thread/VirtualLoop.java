package io.balsa.raft.internal.thread;

import io.balsa.raft.shared.VirtualStandby;

/** Plays the watcher of a {@link LoopOwner} in a simulation, which has only one thread. */
public final class VirtualLoop implements VirtualStandby.Loop {
    private final LoopOwner loopOwner;

    public VirtualLoop(LoopOwner loopOwner) {
        this.loopOwner = loopOwner;
        loopOwner.watch();
    }

    /** Takes the loop from the running call of the state machine. Returns false if the loop's owner is in no call. */
    @Override
    public boolean take() {
        final long call = loopOwner.call();
        return call != LoopOwner.FREE && loopOwner.take(call);
    }

    /** Makes a call that has already returned appear to be still running, until {@link #releaseResult}. */
    @Override
    public void holdResult() {
        loopOwner.pickUp();
        loopOwner.enter();
        take();
    }

    /** Marks the call that {@link #holdResult} has held as returned, so that the next cycle finds its result. */
    @Override
    public void releaseResult() {
        loopOwner.leave();
    }
}
