package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.Wish;
import org.agrona.DirectBuffer;

/** Writes the frames that a peer would send to a {@link FedNode}. */
final class ScriptedPeer implements Transport {
    final Outbox outbox;
    final StateChecks checks;
    private final List<byte[]> frames = new ArrayList<>();

    ScriptedPeer(int id, RaftLog log) {
        final long boot = 1L << 32 | id;
        final Links links = new Links(new Rows(1), boot, 1, 0);
        links.onHello(0, 2L << 32 | 1, Links.UNKNOWN, 1_001, Links.NO_CLAIM, Links.NO_CLAIM, "");
        checks = AgentGroup.noChecks(id, 1);
        outbox = new Outbox(this, log, links, checks, MemoryStorage.CLUSTER, id, boot, 1_000L + id, true, "x");
    }

    ScriptedPeer(int id) {
        this(id, new RingLog(1, 1));
    }

    ScriptedPeer with(long handshakeFlags) {
        outbox.addHandshakeFlags(handshakeFlags);
        return this;
    }

    List<byte[]> says(Consumer<Outbox> script) {
        frames.clear();
        script.accept(outbox);
        return List.copyOf(frames);
    }

    List<byte[]> hello(Wish wish, BooleanType recovers, String address) {
        outbox.introduceItself((hello, row, advertised) -> hello.term(0).keptTerm(0).keptIndex(0).lastLogIndex(0)
            .lastLogTerm(0).recovers(recovers).countsWhen(CountsWhen.FORCED).speaks((short) 2).configurationIndex(0)
            .wish(wish).standingHere(StandingHere.UNKNOWN).leaderId(3)
            .founding(0).firstState(FirstStateStage.NONE).firstIndex(0).firstHash(0).firstChecksum(0)
            .advertised(advertised).at(address)
            .putVoters(new byte[] {1, 0, 2, 0}, 0, 4).leaderAt("c"), () -> 0);
        return says(out -> out.hello(0, false));
    }

    @Override
    public int maxFrameLength(int stream) {
        return stream == APPEND ? 256 : 4096;
    }

    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        final byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        frames.add(frame);
        return ACCEPTED;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return 0;
    }

    @Override
    public int doWork() {
        return 0;
    }

    @Override
    public void close() {
        frames.clear();
    }
}
