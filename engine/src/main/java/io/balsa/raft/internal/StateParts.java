package io.balsa.raft.internal;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Checkpoints;
import io.balsa.raft.internal.apply.Looks;
import io.balsa.raft.internal.apply.Replay;
import io.balsa.raft.internal.snapshot.SnapshotSender;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.internal.thread.VirtualLoop;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.shared.VirtualStandby;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;

/** Builds the parts around the state machine and its snapshots, and begins to restore the newest snapshot. */
final class StateParts<R> {
    final OffLoop offLoop;
    final Snapshots snapshots;
    /** The clock that times the calls of the state machine. It always reads 0 if {@code applyClock} was null. */
    final LongSupplier clock;
    final Stages stages;
    final Looks looks;
    final Applier<R> applier;
    final Replay replay;
    final SnapshotSender sender;
    /** Null unless the state is on disk. */
    final Checkpoints checkpoints;

    StateParts(RaftConfig config, Storage storage, StateMachine<R> stateMachine, Startup startup, PeerParts peers,
               NodeEvents events, LoopOwner loopOwner, Executor offLoopExecutor, LongSupplier applyClock,
               int stageDigits, long nowNs) {
        final RaftLog log = storage.log();
        final Configurations configurations = startup.configurations;
        final boolean isOnDisk = startup.onDisk.isPresent();
        offLoop = new OffLoop(offLoopExecutor);
        if (offLoopExecutor instanceof VirtualStandby standby) {
            standby.watch(new VirtualLoop(loopOwner));
        }
        snapshots = new Snapshots(isOnDisk ? config.toBuilder().snapshotEveryBytes(0).build() : config, log,
            storage.snapshots(), offLoop.new Lane(), events);
        clock = applyClock == null ? () -> 0 : applyClock;
        stages = applyClock == null || offLoopExecutor instanceof VirtualStandby ? Stages.withoutClock()
            : new Stages(applyClock, stageDigits);
        looks = new Looks(config.maxPending());
        applier = new Applier<>(log, storage.snapshots(), snapshots, looks, stateMachine, peers.checks, loopOwner,
            clock, config.applyBudget().toNanos(), config.heartbeatInterval().toNanos() / 2);
        sender = new SnapshotSender(peers.outbox, storage.snapshots(), snapshots, offLoop.new Lane(),
            peers.links, config.snapshotBytesPerSecond(), config.electionTimeout().toNanos(), log);
        replay = applier.call().replay();
        replay.endAt(log.lastIndex());
        snapshots.nameMembersBy(configurations);
        applier.call().passOver(config.passedOver());
        applier.call().warnAs(storage.groupName() + "-" + config.nodeId());
        applier.takeMembersFrom(index -> ((Members) configurations.at(index)).membership());
        if (startup.mark.isEmpty()) {
            snapshots.newest().ifPresent(applier::restore);
        }
        if (isOnDisk) {
            snapshots.writeOnDemand(startup.mark.map(StateMark::index).orElse(0L));
            checkpoints = new Checkpoints(config.snapshotEveryBytes(), offLoop.new Lane(), snapshots::marked, nowNs);
            applier.keepOnDisk(startup.onDisk.get(), startup.mark,
                startup.mark.isEmpty() && startup.firstState.given().isEmpty(), checkpoints);
        } else {
            checkpoints = null;
        }
    }
}
