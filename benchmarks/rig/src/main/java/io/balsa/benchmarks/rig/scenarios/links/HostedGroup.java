package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.HostedMembers;
import io.balsa.benchmarks.rig.peers.Progress;
import io.balsa.benchmarks.rig.peers.Setting;
import org.HdrHistogram.Histogram;
import org.agrona.IoUtil;

/** Forms groups of {@link HostedMembers}, and writes at their leader. */
final class HostedGroup implements AutoCloseable {
    private static final List<Integer> ALL = IntStream.range(0, Subject.NODES).boxed().toList();
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration SHORT_PAUSE = Duration.ofMillis(5);
    private static final long NOT_FORMED = -1;

    private final HostedMembers members;
    private final Setting setting;
    private final Set<Integer> running = new TreeSet<>();
    private boolean snapshots;
    private Subject client;
    private Caller caller;
    private int leader;
    private long leaderTerm;
    private long countedTerm = NOT_FORMED;

    HostedGroup(HostedMembers members, Setting setting) {
        this.members = members;
        this.setting = setting;
        client = members.client();
    }

    /** Replaces the group by an empty one, whose connections know nothing of earlier links. */
    void renew(boolean withSnapshots) throws Exception {
        snapshots = withSnapshots;
        running.clear();
        countedTerm = NOT_FORMED;
        onAll(id -> {
            members.stop(id);
            IoUtil.delete(setting.home(id).toFile(), false);
        });
        onAll(id -> members.start(id, snapshots));
        running.addAll(ALL);
        connect();
    }

    private interface Step {
        void take(int id) throws Exception;
    }

    private static void onAll(Step step) throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> taken : threads.invokeAll(ALL.stream().<Callable<Integer>>map(id -> () -> {
                step.take(id);
                return id;
            }).toList())) {
                taken.get();
            }
        }
    }

    /** Finds the leader. The elections up to here belong to a start, and are left out of the count. */
    private void connect() throws Exception {
        client.close();
        Await.first(running, id -> members.progress(id).filter(Progress::leads).isPresent(), "a leader", PAUSE);
        client = members.client();
        caller = new Caller(client);
        client.start(caller);
        caller.firstAnswer(caller.writes(Command.some(1, Long.BYTES)));
        leader = client.leader();
        awaitFollowers();
        leaderTerm = term();
        countedTerm = leaderTerm;
    }

    int leader() {
        return leader;
    }

    int followers() {
        return running.size() - 1;
    }

    /** Keeps {@code width} writes under way for {@code ns}, and returns their latencies. */
    Histogram write(Command[] commands, int width, long ns) throws Exception {
        return caller.closedLoop(caller.writes(commands), width, ns);
    }

    /** Writes each command once. */
    void writeOnce(Command[] commands, int width) throws Exception {
        caller.writeOnce(commands, width);
    }

    /** Waits until every running member has applied what the leader has. */
    void awaitFollowers() throws InterruptedException {
        awaitFollowers(SHORT_PAUSE);
    }

    private void awaitFollowers(Duration pause) throws InterruptedException {
        final long applied = members.progress(leader)
            .orElseThrow(() -> new IllegalStateException("the leader is silent")).applied();
        for (int id : running) {
            Await.first(List.of(id),
                any -> id == leader || members.progress(id).filter(at -> at.applied() >= applied).isPresent(),
                "member " + id + " to catch up", pause);
        }
    }

    /** Stops a follower, and returns its id. */
    int stopFollower() throws Exception {
        final int id = (leader + 1) % Subject.NODES;
        running.remove(id);
        members.stop(id);
        return id;
    }

    /** Drops the log that the stopped member {@code absent} needs. */
    void compact(int absent) throws Exception {
        awaitFollowers();
        members.compact(leader, absent);
        if (members.compactsByRestart()) {
            connect();
        }
    }

    /** Starts a stopped member, and waits until it has caught up. */
    void bringBack(int id) throws Exception {
        members.start(id, snapshots);
        running.add(id);
        awaitFollowers(PAUSE);
    }

    /** Returns how many terms have begun since the last call, or since the group started. */
    long newTerms() {
        if (countedTerm == NOT_FORMED) {
            return 0;
        }
        final long before = countedTerm;
        // A leader that has stepped down makes an election necessary, even if the link lets none succeed.
        final boolean deposed = members.progress(leader).filter(Progress::leads).isEmpty();
        countedTerm = Math.max(before, Math.max(deposed ? leaderTerm + 1 : leaderTerm, term()));
        return countedTerm - before;
    }

    private long term() {
        return running.stream().flatMap(id -> members.progress(id).stream()).mapToLong(Progress::term).max().orElse(0);
    }

    @Override
    public void close() throws IOException {
        client.close();
        members.close();
    }
}
