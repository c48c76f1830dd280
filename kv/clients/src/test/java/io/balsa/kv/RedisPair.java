package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.balsa.harness.Children;
import io.balsa.harness.Launch;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.testkit.FreePorts;

/**
 * Runs a redis-server with a replica, and promotes the replica with the command that Sentinel would send. A fencing
 * token comes from a counter beside the lock.
 */
final class RedisPair implements LockStore {
    private final Path dir;
    private final int firstPort = FreePorts.neighbours(2);
    private final Children processes;
    private int master;

    RedisPair(Path dir) throws Exception {
        this.dir = dir;
        processes = new Children(dir);
        try {
            start(master, "role:master");
            recover();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private void start(int node, String readyText, String... options) throws Exception {
        processes.start("redis-" + node, Launch.of("redis-server", "--bind", "127.0.0.1", "--port", firstPort + node,
            "--dir", Files.createTempDirectory(dir, "redis"), "--repl-diskless-sync-delay", 0).with(List.of(options)));
        LockStore.await(readyText, () -> LockStore.ask(firstPort + node, "INFO").toString().contains(readyText));
    }

    @Override
    public List<Integer> ports() {
        return List.of(firstPort, firstPort + 1);
    }

    @Override
    public int clientPort() {
        return firstPort + master;
    }

    @Override
    public void killLeader(Duration stall) throws Exception {
        if (stall.isPositive()) { // a stopped replica would still find the writes in its socket, so the link is cut
            assertEquals("+OK", LockStore.ask(clientPort(), "ACL", "SETUSER", "default", "-psync", "-sync"));
            assertEquals(1L, LockStore.ask(clientPort(), "CLIENT", "KILL", "TYPE", "replica"));
            Thread.sleep(stall);
        }
        processes.get("redis-" + master).kill();
        master = 1 - master;
        assertEquals("+OK", LockStore.ask(clientPort(), "REPLICAOF", "NO", "ONE"));
    }

    @Override
    public void recover() throws Exception {
        start(1 - master, "master_link_status:up", "--replicaof", "127.0.0.1", Integer.toString(clientPort()));
        try (RespSocket socket = new RespSocket(clientPort())) { // the link is up before the master streams writes
            socket.ask("INCR", "recoveries");
            assertEquals(1L, socket.ask("WAIT", "1", "0"));
        }
    }

    @Override
    public String tokenExpression() {
        return "redis.call('INCR', KEYS[1] .. ':token')";
    }

    @Override
    public String[] fencedWrite(String lock, String token, String key) {
        return new String[] {"EVAL", """
            #!lua
            if redis.call('GET', KEYS[1]) ~= ARGV[1] then return redis.error_reply('REVISION differs') end
            return redis.call('SET', KEYS[2], ARGV[1])
            """, "2", lock + ":token", key, token};
    }

    @Override
    public void close() {
        processes.close();
    }
}
