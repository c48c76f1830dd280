package io.balsa.raft.internal;

import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.identity.MembershipReplay;
import io.balsa.raft.internal.identity.PeerAddresses;
import io.balsa.raft.internal.peer.Attendance;
import io.balsa.raft.internal.peer.DeferredAppends;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;

/** Builds the parts that track the peers and write to them. They come before the core, which needs them. */
final class PeerParts {
    /**
     * A follower buffers at most {@code heapBytes} divided by this. With every collector, a heap of 256 MiB then
     * reaches the cap, {@code Credentials.MAX_BUFFERED}.
     */
    private static final int HEAP_SHARE = 14;

    final Rows rows;
    final QuorumTrouble trouble;
    final Links links;
    final StateChecks checks;
    final Credentials credentials;
    final PeerAddresses addresses;
    final MembershipReplay replay;
    final Outbox outbox;
    final DeferredAppends deferred;
    final Attendance attendance;
    private final RaftLog log;

    /**
     * Builds the parts. {@code core} is first called in a cycle, since the core is built later. {@code heapBytes}
     * bounds the buffer of deferred entries; see {@code HEAP_SHARE}.
     */
    PeerParts(RaftConfig config, Storage storage, Transport transport, Startup startup, Supplier<RaftCore> core,
              NodeEvents events, long heapBytes, long nowNs) {
        final Storage.Identity identity = storage.identity();
        final long electionTimeoutNs = config.electionTimeout().toNanos();
        final LongSupplier voterRows = () -> core.get().voterRows();
        final LongPredicate isMajority = those -> core.get().isMajority(those);
        log = storage.log();
        rows = new Rows(startup.settings.peerIds());
        trouble = new QuorumTrouble(rows, identity.durability(), 2 * electionTimeoutNs);
        links = new Links(rows, storage.boot(), config.heartbeatInterval().toNanos(), nowNs);
        checks = new StateChecks(config.nodeId(), rows, config.stateHashEvery(), voterRows, isMajority, events);
        credentials = new Credentials(links, startup.configurations, Math.min(storage.newestLevel(), Levels.newest()),
            startup.versions);
        addresses = new PeerAddresses(transport, links, config.nodeId());
        replay = new MembershipReplay(core, links, addresses, (Members) startup.configurations.newest());
        outbox = new Outbox(transport, log, links, checks, identity.clusterId(), config.nodeId(), storage.boot(),
            identity.storeId(), identity.voter(), config.advertise());
        final long bufferBytes = Math.min(heapBytes / HEAP_SHARE, Credentials.MAX_BUFFERED);
        outbox.addHandshakeFlags(bufferBytes == Credentials.MAX_BUFFERED ? Credentials.HAS_SNAPSHOT_ROOM : 0);
        deferred = new DeferredAppends(this::logIsBusy, bufferBytes, electionTimeoutNs);
        attendance = new Attendance(links, transport, electionTimeoutNs);
    }

    /** Returns whether the log refuses {@code commandBytes} until its disk catches up. A full disk gives false. */
    private boolean logIsBusy(int commandBytes) {
        return log.roomFor(commandBytes) == RaftLog.Room.BUSY;
    }
}
