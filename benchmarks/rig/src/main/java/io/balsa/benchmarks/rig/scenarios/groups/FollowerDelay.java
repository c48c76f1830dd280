package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.balsa.benchmarks.rig.jobs.Turn;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.BalsaMember;
import io.balsa.benchmarks.rig.peers.GroupHost;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.peers.SmallMap;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/** Measures how much later than their leader the followers apply a lone command. */
final class FollowerDelay implements AutoCloseable {
    static final String MEMBERS = "members";

    private static final Duration MIN_PAUSE = Duration.ofMillis(10);
    private static final byte[] COMMAND = new byte[GroupsPlan.COMMAND_BYTES];

    private final Members members;
    private final List<BalsaHost> hosts = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private int commands;

    enum Members { SINGLE, HOSTED }

    private record Group(List<RaftNode<Long>> nodes, ApplyTimes times) {
        void start(int id, BalsaNode member) {
            final SmallMap map = new SmallMap(count -> times.onApplied(id, count, System.nanoTime()));
            nodes.add(member.bootstrap(true).start(ExactlyOnce.of(new BalsaMember.Replica(map), Codec.LONG)));
        }

        RaftNode<Long> leader() throws InterruptedException {
            return Await.first(nodes, node -> node.leadership().leads(), "a leader");
        }
    }

    FollowerDelay(Members members) {
        this.members = members;
    }

    /** Founds the groups in emptied directories. Single members form one group. */
    void start(Setting setting, int hostedGroups) throws IOException {
        final boolean isHosted = members == Members.HOSTED;
        for (int id = 0; id < Subject.NODES; id++) {
            IoUtil.delete(setting.home(id).toFile(), false);
            if (isHosted) {
                hosts.add(BalsaMember.host(id, setting, false));
            }
        }
        for (int number = 0; number < (isHosted ? hostedGroups : 1); number++) {
            groups.add(new Group(new ArrayList<>(), new ApplyTimes()));
            for (int id = 0; id < Subject.NODES; id++) {
                groups.getLast().start(id, isHosted ? hosts.get(id).group(GroupHost.name(number))
                    : BalsaMember.described(id, setting, false, MmapConfig.defaults(), raft -> {}));
            }
        }
    }

    /** Warms up, and then reports one cell for each command of its turns. */
    void measure(GroupsPlan.Delays plan, Consumer<Cell> cells) throws InterruptedException, ExecutionException {
        for (Group group : groups) {
            submit(group.leader()); // the election is no part of the warm-up
        }
        for (long startNs = System.nanoTime(); System.nanoTime() - startNs < GroupsPlan.ns(plan.warmUpSeconds);) {
            submit(nextGroup().leader());
        }
        final RandomGenerator random = new SplittableRandom();
        for (int round = 0; round < plan.rounds; round++) {
            Turn.awaitNext(() -> {});
            for (long startNs = System.nanoTime(); System.nanoTime() - startNs < GroupsPlan.ns(plan.seconds);) {
                cells.accept(timeLoneCommand(random));
            }
        }
        Turn.awaitNext(() -> {}); // the next start would disturb the other builds' last samples
    }

    Cell timeLoneCommand(RandomGenerator random) throws InterruptedException {
        final Group group = nextGroup();
        Thread.sleep(pause(group.nodes.getFirst().config().heartbeatInterval(), random));
        final RaftNode<Long> leader = group.leader();
        final long calledNs = System.nanoTime();
        group.times.await(submit(leader), HostProcess.TIMEOUT);
        return Cell.of(Map.of(MEMBERS, members.name().toLowerCase(Locale.ROOT)),
            group.times.figures(group.nodes.indexOf(leader), calledNs));
    }

    /** Draws a pause. The last command may have ended at a heartbeat, so a fixed one would fix the next delay. */
    static Duration pause(Duration heartbeat, RandomGenerator random) {
        return MIN_PAUSE.plusNanos(random.nextLong(heartbeat.toNanos()));
    }

    private Group nextGroup() {
        return groups.get(commands++ % groups.size());
    }

    private static long submit(RaftNode<Long> node) {
        return node.submit(COMMAND, HostProcess.TIMEOUT).orElseThrow();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(hosts);
        groups.forEach(group -> CloseHelper.closeAll(group.nodes));
    }
}
