package io.balsa.monitor;

import java.util.List;
import java.util.Optional;

import com.google.gson.Gson;
import io.balsa.monitor.shared.JobProgress;
import io.balsa.monitor.shared.StoreUsage;
import io.balsa.monitor.shared.WorkerLoad;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;

/** Holds what the page shows of one node. It travels as JSON, without the components that are null. */
record PageState(String cluster, int id, long nowMs, Role role, long term, Integer leader, long commit, long applied,
                 Health health, List<String> troubles, List<Member> members, List<RaftStatus.Stage> stages,
                 Snapshot snapshot, Space disk, Space heap, List<History.Point> points, List<History.Leader> leaders,
                 List<Events.Note> notes, List<JobProgress> jobs, String name, StoreUsage store,
                 List<WorkerLoad> workers, String stateDifference) {
    private static final Gson GSON = new Gson();

    /** Describes a member; only a leader knows {@code lag}, {@code why} and {@code silent}. */
    record Member(int id, boolean votes, String address, String page, Long lag, String why, boolean silent) {
    }

    record Snapshot(long index, boolean writing, long atMs) {
    }

    record Space(long used, long size) {
    }

    /** Returns the node's state with the points after {@code second}. */
    static PageState of(Monitor monitor, Addresses addresses, long second) {
        final Sample sample = monitor.sample();
        final RaftStatus status = sample.status();
        final Optional<DiskUsage> disk = monitor.disk();
        final History history = monitor.history();
        final String path = monitor.group().map(GroupList::pathOf).orElse("");
        final Runtime jvm = Runtime.getRuntime();
        return new PageState(Long.toHexString(status.clusterId()), status.nodeId(), sample.at().toEpochMilli(),
            status.role(), status.term(), sample.now().leaderCommitIndex().isPresent() ? status.leaderId() : null,
            sample.now().leaderCommitIndex().orElse(status.commitIndex()), status.appliedIndex(), monitor.health(),
            Diagnosis.ofSelf(sample),
            status.members().membership().members().stream().map(each -> member(each, sample, addresses, path))
                .toList(),
            status.stages(),
            new Snapshot(status.snapshots().index(), status.snapshots().writing(),
                disk.map(usage -> usage.newestSnapshotMs().orElse(0)).orElse(0L)),
            disk.map(usage -> new Space(usage.size() - usage.free(), usage.size())).orElse(null),
            new Space(jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory()), history.pointsAfter(second),
            history.leaders(), monitor.events().notes(), monitor.jobs().orElse(null),
            monitor.clusterName().orElse(null), monitor.store().orElse(null), monitor.workers().orElse(null),
            sample.now().stateDifference().orElse(null));
    }

    private static Member member(Membership.Member member, Sample sample, Addresses addresses, String path) {
        final Optional<RaftMetrics.Follower> follower =
            sample.now().followers().stream().filter(each -> each.peer().nodeId() == member.id()).findFirst();
        // A match of 0 only says that the follower has acknowledged nothing to this leader.
        final Optional<Long> lag = follower.map(each -> each.peer().matchIndex()).filter(match -> match > 0)
            .map(match -> Math.max(0, sample.status().commitIndex() - match));
        return new Member(member.id(), member.votes() || member.voted(), member.address(),
            addresses.pageOf(member).map(root -> root + path).orElse(null), lag.orElse(null),
            follower.flatMap(each -> Diagnosis.ofFollower(each, sample.before())).orElse(null),
            follower.filter(each -> !each.peer().connected()).isPresent());
    }

    String json() {
        return GSON.toJson(this);
    }
}
