package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.peers.HostedMembers;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.HostsPlan;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import org.HdrHistogram.Histogram;

/** Puts a replicated group through the trials. */
final class GroupTrials implements Trials {
    private static final int LARGE_KEYS = 16;
    private static final int WIDTH = 16;
    private static final Link WARM_LINK = Link.parse("regions20+0.1%");
    private static final int WARM_STATE_BYTES = HostsPlan.MAX_STATE_BYTES / 2;

    private final Plan plan;
    private final Hosts hosts;
    private final HostedMembers members;
    private final HostedGroup group;
    private final Command[] small;
    private final Command[] pipelined = Command.some(LARGE_KEYS, HostsPlan.VALUE_BYTES);
    private boolean formed;

    GroupTrials(Plan plan, Hosts hosts, HostedMembers members, Setting setting) {
        this.plan = plan;
        this.hosts = hosts;
        this.members = members;
        group = new HostedGroup(members, setting);
        small = Command.all(plan.sizes().getFirst());
    }

    /** Uses two groups, because the JVM discards compiled code when it sees the first restart, or loss. */
    @Override
    public void warmUp() throws Exception {
        for (int round = 0; round < 2; round++) {
            final boolean snapshots = round == 0 && plan.hosts().has(Trial.SNAPSHOT) && !members.compactsByRestart();
            group.renew(snapshots);
            group.write(small, WIDTH, plan.warmNs() / 2);
            hosts.use(WARM_LINK);
            group.write(pipelined, HostsPlan.outstanding(WARM_LINK), plan.warmNs());
            hosts.bypassLink();
            group.write(small, 1, plan.warmNs() / 2);
            if (snapshots) {
                fill(WARM_STATE_BYTES);
                group.bringBack(leaveBehind());
            }
        }
    }

    @Override
    public void reset() {
        formed = false;
    }

    @Override
    public void prepare(Trial trial, Link link) throws Exception {
        if (trial == Trial.SNAPSHOT) {
            hosts.bypassLink();
            group.renew(true);
            fill(plan.hosts().stateBytes(link));
            hosts.use(link);
            return;
        }
        if (!formed) {
            group.renew(false);
            formed = true;
        }
        if (trial == Trial.DOWN) {
            group.stopFollower();
        }
        write(trial, link, plan.settleNs(trial, link));
    }

    @Override
    public Map<String, Double> measure(Trial trial, Link link) throws Exception {
        return trial == Trial.SNAPSHOT ? snapshot(link) : write(trial, link, plan.measureNs(trial));
    }

    private Map<String, Double> write(Trial trial, Link link, long ns) throws Exception {
        final Command[] commands = switch (trial) {
            case SMALL, DOWN, SNAPSHOT -> small;
            case LARGE -> Command.some(LARGE_KEYS, plan.hosts().largeBytes(link));
            case PIPELINED -> pipelined;
        };
        final int bytes = commands[0].bytes().length;
        final int width = trial == Trial.PIPELINED ? HostsPlan.outstanding(link) : 1;
        final LinkMeter meter = new LinkMeter(hosts, group.leader(), members::cpuNs);
        final Histogram latencies = group.write(commands, width, ns);
        group.awaitFollowers();
        final Map<String, Double> figures = meter.sent(latencies.getTotalCount() * bytes * group.followers());
        figures.putAll(LinkMeter.latencies(latencies, bytes, width));
        return figures;
    }

    private Map<String, Double> snapshot(Link link) throws Exception {
        final int absent = leaveBehind();
        final long bytes = members.snapshotBytes(group.leader(), plan.hosts().stateBytes(link));
        return new LinkMeter(hosts, absent, members::cpuNs).received(bytes, () -> {
            group.bringBack(absent);
            return absent;
        });
    }

    /** Leaves key 0 to the small writes, which would otherwise shrink the state. */
    private void fill(int bytes) throws Exception {
        final Command[] values = Command.some(1 + bytes / HostsPlan.VALUE_BYTES, HostsPlan.VALUE_BYTES);
        group.writeOnce(Arrays.copyOfRange(values, 1, values.length), WIDTH);
        group.awaitFollowers();
    }

    private int leaveBehind() throws Exception {
        final int absent = group.stopFollower();
        group.writeOnce(Collections.nCopies(HostedMembers.MISSED_WRITES, small[0]).toArray(Command[]::new), WIDTH);
        group.compact(absent);
        return absent;
    }

    @Override
    public long newTerms() {
        return group.newTerms();
    }

    @Override
    public void close() throws IOException {
        group.close();
    }
}
