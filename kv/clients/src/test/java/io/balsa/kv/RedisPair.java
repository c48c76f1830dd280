package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.balsa.kv.server.RespSocket;
import io.balsa.raft.testkit.FreePorts;

/**
 * Runs a redis-server with a replica, and promotes the replica with the command that Sentinel would send. A fencing
 * token comes from a counter beside the lock.
 */
final class RedisPair implements LockStore {
    private final Path dir;
    private final int firstPort = FreePorts.neighbours(2);
    private final Process[] processes = new Process[2];
    private int master;

    RedisPair(Path dir) throws Exception {
        this.dir = dir;
        try {
            start(master, "role:master");
            recover();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private void start(int node, String readyText, String... options) throws Exception {
        final Path home = Files.createTempDirectory(dir, "redis");
        final List<String> command = new ArrayList<>(List.of("redis-server", "--bind", "127.0.0.1", "--port",
            Integer.toString(firstPort + node), "--dir", home.toString(), "--repl-diskless-sync-delay", "0"));
        Collections.addAll(command, options);
        processes[node] = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile()).start();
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
        processes[master].destroyForcibly().waitFor();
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
        Stream.of(processes).filter(Objects::nonNull).forEach(process -> process.destroyForcibly().onExit().join());
    }
}
