package io.balsa.benchmarks.rig.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.raft.RaftStatus;

/** Three members in this JVM, the caller beside the leader or beside a follower. */
final class MembersInJvm implements Subject {
    private final Contender contender;
    private final Setting setting;
    private final List<Member> members = new ArrayList<>();
    private Member leader;
    private Member called;

    MembersInJvm(Contender contender, Setting setting) {
        this.contender = contender;
        this.setting = setting;
    }

    @Override
    public void start(Answers answers) throws Exception {
        for (int id = 0; id < NODES; id++) {
            members.add(contender.member(id, setting, answers));
            SnapshotRequests.follow(id, setting, members.getLast()::snapshot);
        }
        leader = Await.first(members, Member::leads, "a leader");
        called = contender == Contender.FOLLOWERSTREAM ? follower() : leader;
    }

    @Override
    public int leader() throws InterruptedException {
        return members.indexOf(Await.first(members, Member::leads, "a leader"));
    }

    Member follower() {
        return members.get((members.indexOf(leader) + 1) % NODES);
    }

    @Override
    public boolean propose(int slot, Command command) throws Exception {
        return called.propose(slot, command);
    }

    @Override
    public Optional<Consumer<Command>> blockingWrite() {
        return called.blockingWrite();
    }

    @Override
    public boolean read(int slot) throws Exception {
        return called.read(slot);
    }

    @Override
    public void restartStages() {
        members.forEach(Member::restartStages);
    }

    /** What the leader tells, and of each of the others what the leader cannot know. */
    @Override
    public List<RaftStatus.Stage> stages() {
        final List<RaftStatus.Stage> stages = new ArrayList<>(leader.stages());
        final Set<String> known = stages.stream().map(RaftStatus.Stage::name).collect(Collectors.toSet());
        members.stream().filter(member -> member != leader).flatMap(member -> member.stages().stream())
            .filter(stage -> !known.contains(stage.name())).forEach(stages::add);
        return stages;
    }

    @Override
    public void close() {
        close(members);
    }

    /** Reads all terms first, since the others begin an election as soon as the leader is closed. */
    static void close(List<Member> members) {
        members.forEach(Member::reportNewTerms);
        members.forEach(Member::close);
    }
}
