package io.balsa.raft.internal.session;

import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.shared.GuardedLogger;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a command from getting the reply of another one that was applied under its id. It compares the caller's bytes,
 * not those of an entry: the leader drops a copy while the original is under way, and one entry answers all callers of
 * its id. Only the loop thread calls it.
 */
public final class ReusedIds {
    private static final long WARNING_INTERVAL_NS = 10_000_000_000L;
    /** A rejection would promise too much, since the bytes of a true retry can differ. */
    private static final SubmitOutcome<?> GONE = new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
    private static final byte[] NO_BYTES = {};

    private final SessionMachine<?> machine;
    private final NodeLog log;
    private final UnsafeBuffer view = new UnsafeBuffer(NO_BYTES);
    private long count;
    private long warnedNs;

    public ReusedIds(SessionMachine<?> machine, String member) {
        this.machine = machine;
        log = new NodeLog(GuardedLogger.of(CommandId.class), member);
    }

    /** Returns the outcome of a pending command, which has the id of the entry that {@code answer} belongs to. */
    SubmitOutcome<?> outcomeOf(Submission<?> command, SessionMachine.Answer answer, long nowNs) {
        if (answer.fingerprint() == CommandFingerprint.NONE || !command.isNamed() || command.isOver()
            || matches(command.body, answer.fingerprint())) {
            return answer.outcome();
        }
        if (++count == 1 || nowNs - warnedNs >= WARNING_INTERVAL_NS) {
            warnedNs = nowNs;
            log.warn("a command has other bytes than the one that was applied under its id (sequence "
                + answer.entry().sequence() + " of session " + answer.entry().session() + "; " + count + " so far):"
                + " it ends as Unknown(REPLY_GONE); if it is a retry, it has been applied, and only the bytes of its"
                + " first attempt get the reply; only a new command needs a new sequence");
        }
        return GONE;
    }

    private boolean matches(byte[] command, long applied) {
        return fingerprintOf(command) == applied
            || machine.storedValues()
                .flatMap(values -> values.inOtherForm(command, CommandFingerprint.firstByteOf(applied)))
                .filter(converted -> fingerprintOf(converted) == applied).isPresent();
    }

    private long fingerprintOf(byte[] command) {
        view.wrap(command);
        final long fingerprint = CommandFingerprint.of(view, 0, command.length);
        view.wrap(NO_BYTES); // or it would hold a long command
        return fingerprint;
    }
}
