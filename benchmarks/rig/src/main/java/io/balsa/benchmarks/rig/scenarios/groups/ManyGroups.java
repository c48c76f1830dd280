package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.jobs.Sampler;
import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.WarmUp;
import io.balsa.benchmarks.rig.peers.BalsaMember;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.GroupHost;
import io.balsa.benchmarks.rig.peers.Member;
import io.balsa.benchmarks.rig.peers.RatisMember;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.peers.SmallMap;
import io.balsa.benchmarks.rig.peers.SofaJraftMember;
import io.balsa.benchmarks.rig.peers.TypedMember;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;

/**
 * Runs three hosts with many groups in this JVM, and measures closed loops at their leaders. A slot belongs to one
 * group, so a quick group takes over no commands from a slow one.
 */
final class ManyGroups implements Subject {
    static final List<Contender> SYSTEMS =
        List.of(Contender.BALSA, Contender.SEALED, Contender.TYPED, Contender.SOFAJRAFT, Contender.RATIS);

    private final Contender system;
    private final GroupsPlan.Rates plan;
    private final Setting setting;
    private final Member[][] members;
    private final Member[] leaders;

    ManyGroups(Contender system, GroupsPlan.Rates plan, Setting setting) {
        this.system = system;
        this.plan = plan;
        this.setting = setting;
        members = new Member[plan.groups][NODES];
        leaders = new Member[plan.groups];
    }

    void measure(Consumer<Cell> cells) throws Exception {
        final Caller caller = new Caller(this);
        start(caller);
        final List<Load> loads = plan.outstanding.stream().map(each -> closedLoop(caller, each * plan.groups)).toList();
        final WarmUp warmUp = new WarmUp(GroupsPlan.ns(plan.warmUpSeconds), GroupsPlan.ns(plan.warmUpCapSeconds));
        warmUp.run(loads);
        final Sampler sampler = new Sampler(this, caller, setting, plan.groups, NODES);
        for (int i = 0; i < loads.size(); i++) {
            final Map<String, String> circumstances = Map.of("load", plan.outstanding.get(i).toString());
            for (int round = 0; round < plan.rounds; round++) {
                sampler.nextTurn();
                cells.accept(sampler
                    .sample(circumstances, loads.get(i), GroupsPlan.COMMAND_BYTES, GroupsPlan.ns(plan.seconds))
                    .with(warmUp.figures()).with(Map.of("threads", HostProcess.kernelFigure("Threads"))));
            }
        }
    }

    private Load closedLoop(Caller caller, int width) {
        final Command[] commands = Command.all(GroupsPlan.COMMAND_BYTES);
        final List<Consumer<Command>> blocking =
            Stream.of(leaders).flatMap(leader -> leader.blockingWrite().stream()).toList();
        if (blocking.isEmpty()) {
            return ns -> caller.closedLoop(caller.writes(commands), width, ns);
        }
        return new BlockingCallers(width,
            (slot, number) -> blocking.get(slot % plan.groups).accept(commands[(slot + number) % commands.length]));
    }

    @Override
    public void start(Answers answers) throws IOException, InterruptedException {
        final GroupHost[] hosts = new GroupHost[NODES];
        for (int id = 0; id < NODES; id++) {
            hosts[id] = host(id, answers);
        }
        for (int group = 0; group < members.length; group++) {
            for (int turn = 1; turn <= NODES; turn++) { // the intended leader last, so that it finds its voters
                final int id = (GroupHost.leaderOf(group) + turn) % NODES;
                members[group][id] = hosts[id].start(group);
            }
        }
        EvenLeaders.await(members.length, this::findLeaders);
    }

    private GroupHost host(int id, Answers answers) throws IOException {
        if (system == Contender.SOFAJRAFT) {
            return SofaJraftMember.host(id, setting, answers);
        }
        if (system == Contender.RATIS) {
            return RatisMember.host(id, setting, answers);
        }
        final BalsaHost host = BalsaMember.host(id, setting, system == Contender.SEALED);
        final Board board = new Board(setting);
        return group -> {
            final BalsaNode member = host.group(GroupHost.name(group)).bootstrap(true);
            return system == Contender.TYPED ? new TypedMember(member, board.counter(group, id), answers, false)
                : new BalsaMember(member.start(new BalsaMember.Replica(new SmallMap(board.counter(group, id)))),
                    answers, plan.groups * Collections.max(plan.outstanding));
        };
    }

    /** Notes each group's leader, and returns how many groups each host leads. */
    private double[] findLeaders() {
        final double[] counts = new double[NODES];
        for (int group = 0; group < members.length; group++) {
            for (int id = 0; id < NODES; id++) {
                if (members[group][id].leads()) {
                    leaders[group] = members[group][id];
                    counts[id]++;
                }
            }
        }
        return counts;
    }

    @Override
    public boolean propose(int slot, Command command) throws Exception {
        return leaders[slot % leaders.length].propose(slot, command);
    }

    /** Replaces each answered command at once, since its group may have no other. */
    @Override
    public int answersAwaited(int width) {
        return 1;
    }

    /** Leaves the members to end with the measuring process, which is much quicker. */
    @Override
    public void close() {
    }
}
