package io.balsa.raft.internal;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.apply.Clocks;
import io.balsa.raft.internal.apply.ClusterTime;
import io.balsa.raft.internal.apply.FirstState;
import io.balsa.raft.internal.apply.TimedCall;
import io.balsa.raft.internal.apply.TimedProposals;
import io.balsa.raft.internal.call.Backlog;
import io.balsa.raft.internal.call.CallMeters;
import io.balsa.raft.internal.call.Callers;
import io.balsa.raft.internal.call.Changes;
import io.balsa.raft.internal.call.FloorRaise;
import io.balsa.raft.internal.call.ForwardedChanges;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.call.PeerChanges;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.ReadBudget;
import io.balsa.raft.internal.call.Reads;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Transport;

/** Builds the parts that take the callers' commands, reads, membership changes and hand-overs. */
final class CallParts<R> {
    final Slots slots;
    final Callers callers;
    final Backlog backlog;
    final Reads reads;
    /** Empty where the state machine is told no time. */
    final Optional<ClusterTime> time;
    final Proposals<R> proposals;
    final HandOvers handOvers;
    final ForwardedChanges passedOn;
    final FloorRaise floor;
    final Changes changes;
    final PeerChanges peerChanges;

    /** Builds the parts. {@code cycleNs} supplies the time at which the current cycle began. */
    CallParts(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine, RaftCore core,
              Configurations configurations, PeerParts peers, StateParts<R> state, IdentityParts identity,
              FirstState firstState, LoopOwner loopOwner, LongSupplier cycleNs, Resources resources) {
        final int firstRingBytes = resources.firstRingBytes();
        final RaftLog log = storage.log();
        final long heartbeatNs = config.heartbeatInterval().toNanos();
        final long electionTimeoutNs = config.electionTimeout().toNanos();
        slots = new Slots(config.maxPending(), resources.firstSlots());
        callers = new Callers(slots, new CallMeters(state.clock),
            () -> core.statesDiffer() || state.applier.hidesReplay(), loopOwner,
            new ReadBudget(state.clock, state.applier::maxBatchNs));
        backlog = new Backlog(() -> configurations.newest().voters().length, electionTimeoutNs);
        reads = new Reads(core, configurations, peers.links, peers.outbox, callers, heartbeatNs, electionTimeoutNs);
        time = state.applier.call() instanceof TimedCall<R> call
            ? Optional.of(new ClusterTime(core, configurations, identity.upgrades, log, state.applier, call,
                new Clocks(core, peers.links, peers.outbox, (Timed) stateMachine, cycleNs, config),
                () -> Math.max(cycleNs.getAsLong(), state.clock.getAsLong()), config))
            : Optional.empty();
        final BufferGrowth growth =
            new BufferGrowth(storage.groupName() + "-" + config.nodeId(), "the ring of proposals", cycleNs);
        proposals = time.isPresent()
            ? new TimedProposals<>(config, core, log, reads, slots, callers, state.stages, growth, firstRingBytes,
                time.get())
            : new Proposals<>(config, core, log, reads, slots, callers, state.stages, growth, firstRingBytes);
        if (identity.firstVersion.mayHoldCommands()) {
            proposals.awaitFirstVersion(() -> identity.firstVersion.admit(cycleNs.getAsLong()));
        }
        final BooleanSupplier lacksFirstState = () -> firstState.holdsCommands(cycleNs.getAsLong());
        proposals.holdWhile(lacksFirstState);
        time.ifPresent(known -> known.holdWhile(lacksFirstState));
        time.ifPresent(known -> reads.raiseIndexesTo(known::leastReadIndex, known::lacksRoomForReads));
        state.applier.answerTo(proposals);
        handOvers = new HandOvers(core);
        passedOn = new ForwardedChanges(core, peers.links, peers.credentials, peers.outbox, heartbeatNs);
        final LongPredicate precedeUpgrade = waitedNs -> time.isEmpty() || time.get().precedeUpgrade(waitedNs);
        floor = new FloorRaise(config, core, configurations, peers.links, peers.credentials, identity.upgrades,
            identity.registrar, precedeUpgrade);
        proposals.awaitFloor(floor);
        changes = new Changes(core, configurations, identity.registrar, identity.upgrades, identity.versions,
            identity.missingVotes, identity.otherGroups, transport, peers.addresses, peers.credentials.firstStates(),
            log.maxCommandLength(), config.electionTimeout(), reads, passedOn, floor, precedeUpgrade,
            () -> time.isEmpty() || time.get().precedeRaise());
        peerChanges = new PeerChanges(core, peers.links, peers.outbox, changes);
    }
}
