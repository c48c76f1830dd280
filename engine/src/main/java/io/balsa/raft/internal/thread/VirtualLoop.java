package io.balsa.raft.internal.thread;

import io.balsa.raft.spi.VirtualStandby;

/** Takes the standby thread's steps at a {@link LoopOwner} for a simulation, which has only one thread. */
public final class VirtualLoop implements VirtualStandby.Loop {
    private final LoopOwner loopOwner;

    /** Begins to watch the loop. */
    public VirtualLoop(LoopOwner loopOwner) {
        this.loopOwner = loopOwner;
        loopOwner.watch();
    }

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

    @Override
    public void releaseResult() {
        loopOwner.leave();
    }
}
