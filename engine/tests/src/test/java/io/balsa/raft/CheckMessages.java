package io.balsa.raft;

import java.util.List;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.wire.AppendResultEncoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the answer by which a follower asks for a check of the states: an index without a hash. Commit c795d7e9 has
 * added it. {@code .ci/formats} compiles this class against that commit as well, so it uses what both have.
 */
final class CheckMessages {
    private CheckMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final AppendResultEncoder request = new AppendResultEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(new byte[256]), 0, new MessageHeaderEncoder());
        SentMessages.address(request.envelope());
        request.term(701).round(702).matchIndex(703).verifiedIndex(704).checkIndex(1024)
            .stateHash(StateMachine.NO_HASH).success(BooleanType.YES).voter(BooleanType.YES).diskFull(BooleanType.NO)
            .runsCount(0);
        return List.of(LevelEightMessages.line("check-request", request.buffer(), request.limit()));
    }
}
