package io.balsa.raft.internal;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.call.LevelWaits;
import io.balsa.raft.internal.call.VersionGate;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.PublishedLeadership;
import io.balsa.raft.internal.session.ForwardedEntries;
import io.balsa.raft.internal.session.LeaderRoute;
import io.balsa.raft.internal.session.ReusedIds;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.session.Streams;
import io.balsa.raft.internal.session.Submissions;
import io.balsa.raft.internal.thread.Alarm;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Storage;

/** Builds the parts that apply commands exactly once, for a state machine that has sessions. */
final class SessionParts<R> {
    final SessionMachine<R> machine;
    final ForwardedEntries forwarded;
    final Submissions submissions;
    final Streams streams;

    SessionParts(RaftConfig config, Storage storage, SessionMachine<R> machine, RaftCore core,
                 Configurations configurations, PeerParts peers, StateParts<R> state, CallParts<R> calls,
                 PublishedLeadership leadership, LevelWaits levels, VersionGate gate, BooleanSupplier isCaughtUp,
                 RandomGenerator random, Optional<Alarm> sharedAlarm) {
        this.machine = machine;
        forwarded = new ForwardedEntries(config, core, storage.log(), configurations, peers.rows, calls.proposals,
            state.stages, peers.credentials, peers.outbox, machine::isInUse, calls.backlog);
        peers.outbox.addHandshakeFlags(Credentials.HAS_SESSIONS);
        final LeaderRoute route =
            new LeaderRoute(core, peers.links, peers.credentials, peers.outbox, forwarded, calls.floor, isCaughtUp);
        final long origin = StateHash.of(storage.identity().storeId(), storage.boot()) ^ random.nextLong();
        final Alarm alarm = sharedAlarm.map(Alarm::share).orElseGet(() -> new Alarm(
            Thread.ofPlatform().daemon().name(storage.groupName() + "-" + config.nodeId() + "-alarm").factory()));
        submissions = new Submissions(config, route, machine.limits(), origin, calls.callers.meters(), state.stages,
            leadership::get, alarm, calls.backlog, gate, levels,
            new ReusedIds(machine, storage.groupName() + "-" + config.nodeId()));
        streams = new Streams(config, submissions, leadership::get, levels, gate);
        state.applier.answerTo(submissions);
        forwarded.tellRefusalsTo(submissions::refused);
    }
}
