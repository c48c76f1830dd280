package io.balsa.raft.internal.peer;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.ReadmissionDecoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.VoteDecoder;
import io.balsa.raft.wire.Wish;

/**
 * Checks that the fixed fields of a message have values that a peer can have written; each {@code hold} method returns
 * whether they do. The decoders throw at an unknown enum value, and the core computes with terms and indexes unchecked.
 * Fields that are only compared may have any value.
 */
public final class FieldRanges {
    /** The lengths of the two forms of a {@link RaftLog#TIME} entry. */
    public static final int ABSOLUTE_TIME_BYTES = Long.BYTES;
    public static final int ELAPSED_TIME_BYTES = 3 * Long.BYTES;

    /** Terms, indexes and positions fit into this many bits, so the sum of two cannot overflow. */
    private static final int NUMBER_BITS = 62;

    private FieldRanges() {
    }

    /**
     * Checks the flags, enums, terms and indexes. {@code keptTerm} and {@code keptIndex} need only be non-negative,
     * since they may be {@code Links.NO_CLAIM}.
     */
    public static boolean hold(HelloDecoder hello) {
        return areFlags(hello.answerRaw() | hello.olderCopyRaw() | hello.votesRaw() | hello.recoversRaw())
            && hello.countsWhenRaw() <= CountsWhen.APPENDED.value()
            && areNumbers(hello.term() | hello.lastLogIndex() | hello.lastLogTerm())
            && hello.keptTerm() >= 0 && hello.keptIndex() >= 0 && hello.firstIndex() >= 0
            && hello.firstStateRaw() <= FirstStateStage.BUILT_ON.value()
            && hello.wishRaw() <= Wish.TO_BE_NAMED.value() && hello.standingHereRaw() <= StandingHere.REMOVED.value();
    }

    public static boolean hold(RequestVoteDecoder request) {
        return areNumbers(request.term() | request.lastLogIndex() | request.lastLogTerm())
            && areFlags(request.preVoteRaw() | request.handOverRaw());
    }

    public static boolean hold(VoteDecoder vote) {
        return areNumbers(vote.term()) && areFlags(vote.grantedRaw() | vote.preVoteRaw());
    }

    /** Checks the fixed fields only. Each entry needs {@code isEntry} as well. */
    public static boolean hold(AppendEntriesDecoder append) {
        return areNumbers(append.term() | append.prevLogIndex() | append.prevLogTerm() | append.leaderCommit()
            | append.agreedIndex() | append.durableIndex());
    }

    /** Checks the fixed fields, and the announced entry by {@code isEntry}. */
    public static boolean hold(AppendPartDecoder part) {
        return areNumbers(part.term() | part.prevLogIndex() | part.prevLogTerm() | part.leaderCommit()
            | part.commandLength() | part.partOffset())
            && isEntry(part.prevLogTerm(), part.entryTerm(), part.term(), part.kind(), part.commandLength());
    }

    public static boolean hold(AppendResultDecoder result) {
        return areNumbers(result.term() | result.matchIndex() | result.verifiedIndex() | result.prevLogIndex()
            | result.lastLogIndex() | result.checkIndex())
            && areFlags(result.successRaw() | result.voterRaw() | result.diskFullRaw());
    }

    public static boolean hold(ReadmissionDecoder readmission) {
        return areNumbers(readmission.term());
    }

    /** Checks the ranges, and that the snapshot's term is at most the sender's. */
    public static boolean hold(InstallSnapshotDecoder install) {
        return areNumbers(install.term() | install.lastIncludedIndex() | install.lastIncludedTerm() | install.length()
            | install.position()) && install.lastIncludedTerm() <= install.term();
    }

    public static boolean hold(SnapshotResultDecoder result) {
        return areNumbers(result.term() | result.position() | result.written());
    }

    /**
     * Returns whether a leader of {@code leaderTerm} can have this entry after one of {@code termBefore}. An unknown
     * {@code kind} passes.
     */
    public static boolean isEntry(long termBefore, long term, long leaderTerm, byte kind, int length) {
        return term > 0 && term >= termBefore && term <= leaderTerm
            && (kind != RaftLog.TIME || length == ABSOLUTE_TIME_BYTES || length == ELAPSED_TIME_BYTES);
    }

    /**
     * Returns whether all values that were ORed into {@code bitsOfAll} are non-negative and fit into
     * {@code NUMBER_BITS}.
     */
    private static boolean areNumbers(long bitsOfAll) {
        return bitsOfAll >>> NUMBER_BITS == 0;
    }

    /** Returns whether all values that were ORed into {@code bitsOfAll} are 0 or 1. */
    private static boolean areFlags(int bitsOfAll) {
        return bitsOfAll >>> 1 == 0;
    }
}
