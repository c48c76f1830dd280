package limits;

import static limits.CopyOnWriteTable.MISSING;

import java.util.concurrent.locks.LockSupport;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import limits.Command.Operation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries one command or read at a time to the member in this process, without allocation. It belongs to the thread
 * that creates it, which reuses it after {@link #await}, and keeps one for each call in flight.
 */
final class LocalCall implements Completion<Reply>, ReadCompletion {
    private final RaftNode<Reply> node;
    private final Limits limits;
    private final Thread owner = Thread.currentThread();
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[Command.LENGTH]);
    private long readAccount;
    private long limit = MISSING;
    private Reply result = Reply.REJECTED;
    /** Publishes {@code limit} and {@code result} to the owner when it turns false. */
    private volatile boolean inFlight;

    LocalCall(RaftNode<Reply> node, Limits limits) {
        this.node = node;
        this.limits = limits;
    }

    /** Starts a command. At a follower, {@code node.offer} returns {@code ACCEPTED}, and {@code onRejected} follows. */
    void offer(Operation operation, long account, long amount) {
        begin();
        boolean accepted = false;
        try {
            Command.write(command, operation, account, amount);
            accepted = node.offer(command, 0, Command.LENGTH, this) == RaftNode.ACCEPTED;
        } finally {
            if (!accepted) {
                finish(Reply.REJECTED); // no completion follows a refusal or an exception
            }
        }
    }

    /** Starts a linearizable read, which a follower serves too. */
    void offerRead(long account) {
        begin();
        readAccount = account;
        if (node.offerRead(Reading.ANYWHERE, this) != RaftNode.ACCEPTED) {
            finish(Reply.REJECTED);
        }
    }

    /** Waits for the reply. The member answers every call, also when it loses its leadership or stops. */
    Reply await() throws InterruptedException {
        while (inFlight) {
            LockSupport.park(this);
            if (Thread.interrupted()) {
                throw new InterruptedException("the call is still in flight; await it again before you reuse it");
            }
        }
        return result;
    }

    /** Returns the limit that a read saw, once {@link #await} has returned {@code OK} for it. */
    long limit() {
        return limit;
    }

    @Override
    public void onCommitted(long index, Reply reply) {
        finish(reply);
    }

    @Override
    public void onRejected(Outcome.Reason reason, int leaderHint) {
        finish(Reply.REJECTED);
    }

    @Override
    public void onIndeterminate(Outcome.Cause cause) {
        finish(Reply.INDETERMINATE);
    }

    @Override
    public void onReadable(long readIndex) {
        limit = limits.limit(readAccount); // the state stands still only until this method returns
        finish(limit == MISSING ? Reply.NO_ACCOUNT : Reply.OK);
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        finish(Reply.REJECTED);
    }

    private void begin() {
        if (inFlight) {
            throw new IllegalStateException("the previous call is in flight; await it, or use another LocalCall");
        }
        inFlight = true;
    }

    private void finish(Reply reply) {
        result = reply;
        inFlight = false;
        LockSupport.unpark(owner);
    }
}
