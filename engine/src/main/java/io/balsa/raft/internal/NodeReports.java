package io.balsa.raft.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.raft.Leadership;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.host.GroupTransport;
import io.balsa.raft.internal.host.Mismatch;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;

/** Reads the status and the metrics of a member from its parts, between two cycles. */
public final class NodeReports {
    private static final int NO_LEADER = Outcome.Rejected.NO_LEADER;

    private NodeReports() {
    }

    /**
     * Returns the member's status. A {@code closed} member is reported as a follower without a leader.
     *
     * @param forcedIndex the highest index of the log that would survive a power cut
     * @param failure why the member has stopped, or empty if it has not failed
     */
    static RaftStatus status(Wiring<?> parts, long forcedIndex, boolean closed, Optional<String> failure) {
        final RaftCore core = parts.core;
        final Storage.Identity identity = parts.storage.identity();
        return new RaftStatus(parts.config.nodeId(), closed ? Role.FOLLOWER : core.role(), core.currentTerm(),
            closed ? NO_LEADER : core.leaderId(), core.lastIndex(), forcedIndex, core.commitIndex(),
            parts.state.applier.appliedIndex(), core.isVoter() && core.isNamedVoter(), identity.clusterId(),
            identity.durability(), trouble(parts), parts.effects.elections(), peers(parts),
            parts.inbox.dropped(), parts.peers.outbox.refused(), parts.snapshots.status(), parts.peers.checks.status(),
            parts.state.applier.slowCalls().status(), parts.stages.status(), failure,
            new Membership.Entry(parts.configurations.newestIndex(), parts.newestMembers().membership()),
            core.belonging().isOut());
    }

    private static List<RaftStatus.Peer> peers(Wiring<?> parts) {
        final RaftCore core = parts.core;
        final Links links = parts.peers.links;
        final Members members = parts.newestMembers();
        final List<RaftStatus.Peer> peers = new ArrayList<>(links.rows().count());
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && (members.isMember(links.id(row)) || members.isEmpty())) {
                final boolean isSilent = core.role() == Role.LEADER // followers are silent among each other
                    && links.isSilent(row, 2 * parts.config.electionTimeout().toNanos(), parts.nowNs);
                peers.add(new RaftStatus.Peer(links.id(row), core.matchIndex(row), core.nextIndex(row),
                    core.isStreaming(row), links.isKnown(row) && !isSilent, links.advertised[row]));
            }
        }
        return peers;
    }

    /** Returns what the member has counted so far, with the status that was just taken. */
    public static RaftMetrics metrics(Wiring<?> parts, RaftStatus status) {
        final PeerMeters peers = parts.inbox.meters();
        final List<RaftMetrics.Follower> followers = new ArrayList<>();
        if (status.role() == Role.LEADER) {
            for (final RaftStatus.Peer peer : status.peers()) {
                followers.add(peers.read(parts.peers.links.rowOf(peer.nodeId()), peer, parts.state.sender));
            }
        }
        final int submitted = parts.sessions == null ? 0 : parts.sessions.submissions.size();
        return new RaftMetrics(parts.startCheck.isAwaited() ? awaitingCheck(status) : status, parts.nowNs,
            peers.leaderContactNs(parts.nowNs),
            status.leaderId() == NO_LEADER ? OptionalLong.empty() : peers.leaderCommitIndex(),
            parts.effects.meters().read(), parts.calls.callers.meters().read(submitted + parts.calls.slots.taken()),
            parts.stages.totals(), parts.snapshots.meters().read(parts.events.diskIsFull(), parts.log.forces()),
            List.copyOf(followers), parts.time.filter(time -> status.role() == Role.LEADER)
                .map(time -> time.watch().read()).orElse(RaftMetrics.ClockOffsets.NONE),
            parts.reads.leaseCounts(),
            parts.sessions == null ? RaftMetrics.Replies.NONE : parts.sessions.machine.replies(),
            RaftMetrics.PendingForce.NONE, parts.effects.meters().startedEarly(), parts.identity.versions.report(),
            parts.describeStateDifference());
    }

    private static RaftStatus awaitingCheck(RaftStatus status) {
        final RaftStatus.StateCheck check = status.stateCheck();
        return copy(status, status.role(), status.leaderId(), new RaftStatus.StateCheck(-1, StateMachine.NO_HASH,
            check.agreedIndex(), check.agreedHash(), check.mismatch()));
    }

    /** Updates the loop's last metrics with what a loop that waits for a force cannot report. */
    static RaftMetrics updated(RaftMetrics last, Leadership now, RaftMetrics.PendingForce force) {
        final RaftStatus status = updated(last.status(), now);
        final boolean leads = status.role() == Role.LEADER;
        return new RaftMetrics(status, last.clockNs(), last.leaderContactNs(),
            status.leaderId() == NO_LEADER ? OptionalLong.empty() : last.leaderCommitIndex(), last.elections(),
            last.calls(), last.stages(), last.disk(), leads ? last.followers() : List.of(),
            leads ? last.clockOffsets() : RaftMetrics.ClockOffsets.NONE, last.leases(), last.replies(),
            force, last.earlyElections(), last.versions(), last.stateDifference());
    }

    /**
     * Takes a leadership that has ended out of the loop's last status. A leader that hands over for a hung disk then
     * waits for the force of its vote, and would seem to lead for as long. The term stays, since the next one may not
     * be durable yet.
     */
    static RaftStatus updated(RaftStatus last, Leadership now) {
        if (last.role() != Role.LEADER || now.leads()) {
            return last;
        }
        return copy(last, Role.FOLLOWER, NO_LEADER, last.stateCheck());
    }

    private static RaftStatus copy(RaftStatus last, Role role, int leaderId, RaftStatus.StateCheck check) {
        return new RaftStatus(last.nodeId(), role, last.term(), leaderId, last.lastIndex(),
            last.durableIndex(), last.commitIndex(), last.appliedIndex(), last.voter(), last.clusterId(),
            last.durability(), last.quorumTrouble(), last.elections(), last.peers(), last.framesDropped(),
            last.sendsRefused(), last.snapshots(), check, last.slowApplies(), last.stages(), last.failure(),
            last.members(), last.removed());
    }

    /** Returns what keeps the group from working, in words for an operator, or empty. */
    private static Optional<String> trouble(Wiring<?> parts) {
        final Optional<Mismatch> mismatch =
            parts.transport instanceof GroupTransport share ? share.mismatch() : Optional.empty();
        return mismatch.filter(found -> found.isDeleted() || !parts.leadership.get().hasLeader())
            .map(Mismatch::describe).or(parts.peers.trouble::explanation);
    }
}
