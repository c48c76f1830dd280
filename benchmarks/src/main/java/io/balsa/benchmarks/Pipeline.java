package io.balsa.benchmarks;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadCompletion;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Bounds the operations that one thread has offered to a node and that are still unanswered. Allocates nothing. */
@State(Scope.Thread)
public class Pipeline implements Completion<Void>, ReadCompletion {
    private final AnswerCount answers = new AnswerCount();
    private long offered;

    /** Takes the result of an offer. With {@code most} operations under way, sleeps until half of them are answered. */
    void offered(int result, int most) {
        if (result != RaftNode.ACCEPTED) {
            throw new IllegalStateException("the node refused an offer with code " + result + "; lower outstanding");
        }
        if (++offered - answers.get() >= most) {
            answers.await(offered - most / 2);
        }
    }

    /** Waits for the last answers. */
    @TearDown(Level.Iteration)
    public void drain() {
        answers.await(offered);
    }

    @Override
    public void onCommitted(long index, Void reply) {
        answers.add();
    }

    @Override
    public void onReadable(long readIndex) {
        answers.add();
    }

    @Override
    public void onRejected(Outcome.Reason reason, int leaderHint) {
        answers.fail(new IllegalStateException("rejected: " + reason));
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        answers.fail(new IllegalStateException("not readable: " + reason));
    }

    @Override
    public void onIndeterminate(Outcome.Cause cause) {
        answers.fail(new IllegalStateException("indeterminate: " + cause));
    }
}
