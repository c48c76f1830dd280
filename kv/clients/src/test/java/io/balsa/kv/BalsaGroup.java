package io.balsa.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Runs three nodes. A fencing token is the revision of the lock's key. */
final class BalsaGroup implements LockStore {
    private final ProcessCluster cluster;
    private int killed;

    BalsaGroup(Path dir) throws IOException {
        cluster = new ProcessCluster(3, dir);
        cluster.startAll();
        cluster.awaitNewestLevel(PATIENCE);
    }

    @Override
    public List<Integer> ports() {
        return IntStream.range(0, cluster.size()).mapToObj(cluster::respPort).toList();
    }

    @Override
    public int clientPort() throws IOException {
        final int leader = cluster.awaitLeader(PATIENCE).node();
        return cluster.respPort(
            IntStream.range(0, cluster.size()).filter(node -> node != leader && node != killed).min().orElseThrow());
    }

    /** Moves the leadership to {@code node}, unless that leads already. */
    void lead(int node) throws IOException, InterruptedException {
        if (cluster.awaitLeader(PATIENCE).node() != node) {
            cluster.run("leader", "move", "" + node, "--cluster", String.join(",", cluster.respAddresses())).expect(0);
        }
    }

    @Override
    public void killLeader(Duration stall) throws Exception {
        killed = cluster.awaitLeader(PATIENCE).node();
        if (stall.isPositive()) {
            signalFollowers("STOP");
            Thread.sleep(stall);
        }
        cluster.kill(killed);
        signalFollowers("CONT");
        cluster.awaitLeader(PATIENCE);
    }

    private void signalFollowers(String signal) throws Exception {
        for (int i = 1; i < cluster.size(); i++) {
            cluster.signal((killed + i) % cluster.size(), signal);
        }
    }

    @Override
    public void recover() throws IOException {
        cluster.start(killed);
        cluster.awaitCaughtUp(killed, PATIENCE);
    }

    @Override
    public String tokenExpression() {
        return "redis.call('BALSA.REVISION', KEYS[1])";
    }

    @Override
    public String[] fencedWrite(String lock, String token, String key) {
        return new String[] {"BALSA.IF", lock, token, "SET", key, token};
    }

    @Override
    public void close() {
        cluster.close();
    }
}
