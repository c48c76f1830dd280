package io.balsa.raft;

import java.util.List;

import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.ChangeRequestEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a forwarded raise, and the heartbeat of a group whose states differ. Commit 7d278b01 has added both.
 * {@code .ci/formats} compiles this class against that commit as well, so it uses what both have.
 */
final class RaiseMessages {
    private RaiseMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final ChangeFields fields = ChangeFields.ofVersion(501);
        final ChangeRequestEncoder raise =
            new ChangeRequestEncoder().wrapAndApplyHeader(new UnsafeBuffer(new byte[256]), 0, header);
        SentMessages.address(raise.envelope());
        raise.kind(fields.kind()).member(fields.member()).leaving(fields.leaving()).address(fields.address());

        final AppendEntriesEncoder heartbeat =
            new AppendEntriesEncoder().wrapAndApplyHeader(new UnsafeBuffer(new byte[256]), 0, header);
        SentMessages.address(heartbeat.envelope());
        heartbeat.envelope().reserved(Outbox.STATES_DIFFER);
        heartbeat.term(601).entriesCount(0);
        return List.of(LevelEightMessages.line("raise", raise.buffer(), raise.limit()),
            LevelEightMessages.line("states-differ", heartbeat.buffer(), heartbeat.limit()));
    }
}
