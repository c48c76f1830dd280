package io.balsa.raft.internal.thread;

import io.balsa.raft.spi.VirtualStandby;

/** Takes the standby thread's steps at a {@link Baton} for a simulation, which has only one thread. */
public final class VirtualLoop implements VirtualStandby.Loop {
    private final Baton baton;

    /** Begins to watch the baton. */
    public VirtualLoop(Baton baton) {
        this.baton = baton;
        baton.watch();
    }

    @Override
    public boolean take() {
        final long call = baton.call();
        return call != Baton.FREE && baton.take(call);
    }

    /** The call has returned already, so the baton goes through the steps to "away" once more. */
    @Override
    public void holdResult() {
        baton.pickUp();
        baton.enter();
        take();
    }

    @Override
    public void releaseResult() {
        baton.leave();
    }
}
