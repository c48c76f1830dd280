package io.balsa.raft.shared;

import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.ThreadOptions;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the program's idle strategy on a member's thread. A failure of the strategy becomes a {@link RaftException} that
 * names the strategy as the cause.
 */
public final class GuardedIdleStrategy implements IdleStrategy {
    private final IdleStrategy strategy;
    private final String threadName;

    private GuardedIdleStrategy(IdleStrategy strategy, String threadName) {
        this.strategy = strategy;
        this.threadName = threadName;
    }

    /**
     * Makes the strategy for one thread, if {@code options} name one.
     *
     * @throws RaftException when the supplier fails or returns null
     */
    public static Optional<IdleStrategy> of(ThreadOptions options, String threadName) {
        return options.idleStrategy().map(supplier -> make(supplier, threadName));
    }

    private static IdleStrategy make(Supplier<? extends IdleStrategy> supplier, String threadName) {
        final String refusal = "thread " + threadName + " cannot start: the supplier of its IdleStrategy ";
        final String remedy = "; fix the supplier, or leave it out";
        final IdleStrategy strategy;
        try {
            strategy = supplier.get();
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Exception | Error e) {
            throw new RaftException(refusal + "threw " + FactoryThread.firstLine(e) + remedy, e);
        }
        if (strategy == null) {
            throw new RaftException(refusal + "returned null" + remedy);
        }
        return new GuardedIdleStrategy(strategy, threadName);
    }

    @Override
    public void idle(int workCount) {
        try {
            strategy.idle(workCount);
        } catch (VirtualMachineError e) { // not the strategy's: the fault of a mapped page may be thrown anywhere
            throw e;
        } catch (Exception | Error e) {
            throw new RaftException("the IdleStrategy of thread " + threadName + " threw "
                + FactoryThread.firstLine(e) + "; fix the strategy, or leave it out, and start this node again", e);
        }
        Thread.interrupted(); // a flag that the strategy left set would close the next file that is used
    }

    @Override
    public void idle() {
        idle(0);
    }

    @Override
    public void reset() {
        idle(1);
    }
}
