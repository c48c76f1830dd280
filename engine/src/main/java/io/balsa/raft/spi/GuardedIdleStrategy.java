package io.balsa.raft.spi;

import java.util.function.Supplier;

import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the program's idle strategy on a member's thread. A failure of the strategy becomes a {@link RaftException} that
 * names the strategy as the cause.
 */
final class GuardedIdleStrategy implements IdleStrategy {
    private final IdleStrategy strategy;
    private final String threadName;

    private GuardedIdleStrategy(IdleStrategy strategy, String threadName) {
        this.strategy = strategy;
        this.threadName = threadName;
    }

    /**
     * Calls {@code supplier} once, and returns its strategy in a guard. Throws a {@code RaftException} that names the
     * thread if the supplier throws or returns null. A {@code VirtualMachineError} propagates unchanged.
     */
    static IdleStrategy of(Supplier<? extends IdleStrategy> supplier, String threadName) {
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

    /**
     * Calls the strategy, and then clears the interrupt flag. What the strategy throws is wrapped in a
     * {@code RaftException}, except a {@code VirtualMachineError}.
     */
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

    /** Calls {@code idle(0)}, as after a cycle without work. */
    @Override
    public void idle() {
        idle(0);
    }

    /** Calls {@code idle(1)}, as after a cycle with work. The strategy's own {@code reset} is not called. */
    @Override
    public void reset() {
        idle(1);
    }
}
