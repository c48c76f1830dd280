package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;

/**
 * Servers that speak the protocol of Redis, as their clients see them: each slot is a connection of its own to one
 * node, and one thread waits for all of them.
 */
final class RespSubject implements Subject {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int KEY_BYTES = Long.BYTES;
    private static final byte[] SET = RespClient.ascii("SET");
    private static final byte[] GET = RespClient.request(RespClient.ascii("GET"), new byte[KEY_BYTES]);
    private static final byte[] COUNTER = RespClient.ascii("counter");
    private static final byte[] INCR = RespClient.request(RespClient.ascii("INCR"), COUNTER);
    private static final byte[] EVAL = RespClient.request(RespClient.ascii("EVAL"),
        RespClient.ascii("return redis.call('incr', KEYS[1])"), RespClient.ascii("1"), COUNTER);
    private static final byte[] PING = RespClient.request(RespClient.ascii("PING"));
    private static final byte[] INFO = RespClient.request(RespClient.ascii("INFO"), RespClient.ascii("replication"));
    private static final Pattern APPLIED = Pattern.compile("raft_applied_index:([0-9]+)");

    /** Says what a write is, and where the connections go. */
    enum Writes {
        SET, SET_AT_FOLLOWER, INCR, SCRIPT
    }

    private final Writes writes;
    private final Nodes nodes;
    private final List<String> addresses;
    private final RespClient[] clients = new RespClient[Caller.MAX_OUTSTANDING];
    private Selector selector;
    private Answers answers;
    private int leader = -1;
    private int answered;
    private long nextPollNs = System.nanoTime();

    /** @param addresses where clients find each node */
    RespSubject(Nodes nodes, List<String> addresses, Writes writes) {
        this.writes = writes;
        this.nodes = nodes;
        this.addresses = addresses;
    }

    @Override
    public void start(Answers answers) throws Exception {
        this.answers = answers;
        selector = Selector.open();
        nodes.start();
    }

    @Override
    public boolean propose(int slot, Command command) throws IOException {
        return send(slot, switch (writes) {
            case SET, SET_AT_FOLLOWER ->
                RespClient.request(SET, Arrays.copyOf(command.bytes(), KEY_BYTES), command.bytes());
            case INCR -> INCR;
            case SCRIPT -> EVAL;
        });
    }

    @Override
    public boolean read(int slot) throws IOException {
        return send(slot, GET);
    }

    @Override
    public boolean ping(int slot) throws IOException {
        return send(slot, PING);
    }

    private boolean send(int slot, byte[] request) throws IOException {
        if (leader < 0 && !findLeader()) {
            return false;
        }
        if (clients[slot] == null) {
            final int node = writes == Writes.SET_AT_FOLLOWER ? (leader + 1) % addresses.size() : leader;
            clients[slot] = RespClient.connect(addresses.get(node));
            clients[slot].channel().register(selector, SelectionKey.OP_READ, slot);
        }
        clients[slot].send(request);
        return true;
    }

    private boolean findLeader() {
        if (System.nanoTime() - nextPollNs < 0) {
            return false;
        }
        for (int id = 0; id < addresses.size() && leader < 0; id++) {
            leader = leads(addresses.get(id)) ? id : -1;
        }
        nextPollNs = System.nanoTime() + POLL_NS;
        return leader >= 0;
    }

    /** Balsa tells the role of its node; redis-server, which is alone, has no such line. */
    private static boolean leads(String address) {
        return info(address).filter(info -> info.contains("raft_role:leader") || !info.contains("raft_role:"))
            .isPresent();
    }

    /** A server that is silent, or has no such index, counts as 0. */
    @Override
    public Optional<long[]> appliedIndexes() {
        return Optional.of(addresses.stream().mapToLong(address -> info(address).map(APPLIED::matcher)
            .filter(Matcher::find).map(index -> Long.parseLong(index.group(1))).orElse(0L)).toArray());
    }

    private static Optional<String> info(String address) {
        try (RespClient client = RespClient.connect(address)) {
            client.send(INFO);
            final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
            String info = client.receive();
            while (info == null && System.nanoTime() - deadlineNs < 0) {
                Thread.sleep(1);
                info = client.receive();
            }
            return Optional.ofNullable(info);
        } catch (IOException down) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while asking " + address, e);
        }
    }

    @Override
    public boolean isPolled() {
        return true;
    }

    /** A connection sends its next request when its answer has come, whatever the others do. */
    @Override
    public int answersAwaited(int width) {
        return 1;
    }

    /** Waits for an answer, a moment at most. */
    @Override
    public int poll() {
        answered = 0;
        try {
            selector.select(this::take, 1);
        } catch (IOException e) {
            answers.failed(0, e.toString());
        }
        return answered;
    }

    private void take(SelectionKey key) {
        final int slot = (Integer) key.attachment();
        try {
            final String reply = clients[slot].receive();
            if (reply == null) {
                return;
            }
            answered++;
            if (reply.charAt(0) == '-') {
                answers.failed(slot, reply.strip());
            } else {
                answers.done(slot);
            }
        } catch (IOException e) {
            key.cancel();
            answers.failed(slot, e.toString());
        }
    }

    @Override
    public int leader() {
        return leader;
    }

    @Override
    public long otherCpuNs() {
        return nodes.otherCpuNs();
    }

    @Override
    public void close() throws IOException {
        final List<RespClient> open = new ArrayList<>(Arrays.asList(clients));
        open.removeIf(client -> client == null);
        for (RespClient client : open) {
            client.close();
        }
        selector.close();
        nodes.close();
    }
}
