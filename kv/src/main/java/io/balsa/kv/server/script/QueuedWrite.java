package io.balsa.kv.server.script;

import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.route.ReplicaCall;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.raft.Outcome;

/**
 * Holds a script or a plain write on its way through the {@link WriteOrder}. A script's run is outdated if its effects
 * no longer hold when their entry is applied.
 */
final class QueuedWrite extends ReplicaCall {
    static final Result BUSY = Result.Refused.because(Outcome.Reason.OVERLOADED);
    /**
     * Bounds the scripts' entries of one {@linkplain WriteOrder round}, since their replies wait in memory until the
     * client reads them.
     */
    private static final long ROUND_BYTES = 256 << 10;

    final Caller caller;
    final long client;
    final long sequence;
    final long acknowledged;
    final Command command;
    /** How many runs of this script were outdated at their entries. */
    int outdated;
    /** The key whose pending changes the script waits for, or null if it waits for all pending changes. */
    byte[] awaitedKey;
    /** Whether the script has ever had to wait for a commit. Only then does {@code awaitedKey} have a meaning. */
    boolean hasWaited;
    /** The next write of its round, while that waits for this one. The order's lock guards it and those below. */
    QueuedWrite next;
    /** Whether the {@link WriteOrder} has dealt with this write, so that its successor may proceed. */
    boolean hasPassed;
    /**
     * The round's remaining byte budget. An immediate refusal sets it to 0, so that no later write overtakes the
     * refused one.
     */
    long roundBytes = ROUND_BYTES;
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    QueuedWrite(Caller caller, long client, long sequence, long acknowledged, Command command, int outdated) {
        this.caller = caller;
        this.client = client;
        this.sequence = sequence;
        this.acknowledged = acknowledged;
        this.command = command;
        this.outdated = outdated;
    }

    /** Tells whether {@code result} is the answer {@code Effects.OUTDATED}. It is false for any refusal. */
    static boolean isOutdated(Result result) {
        return result instanceof Result.Answered(KvReply reply) && reply.equals(Effects.OUTDATED);
    }

    /** Claims this write, to propose or to cancel it. Returns false if it was claimed already. */
    boolean claim() {
        return !isClaimed.getAndSet(true);
    }

    /** Takes back the claim of an entry that had no effect. */
    void unclaim() {
        isClaimed.set(false);
    }

    /** Tells whether this write is claimed, which before its proposal means that its caller has given up. */
    boolean isGivenUp() {
        return isClaimed.get();
    }

    /** Completes this write with {@code result}. Outdated effects become a refusal that the pipeline retries. */
    void take(Result result) {
        complete(isOutdated(result) ? new Result.Refused(Effects.OUTDATED, true) : result);
    }

    /** Cancels a write that is still unclaimed, and returns the refusal {@code BUSY}. A claimed one counts as lost. */
    @Override
    protected Result overdue() {
        return claim() ? BUSY : super.overdue();
    }
}
