package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

/** Three node processes behind their {@link Gate}s; the caller keeps one connection, to the leader. */
final class GateSubject implements Subject {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(150);
    private static final int SEND_FROM_BYTES = 32 << 10;

    private final Nodes nodes;
    private final ByteBuffer in = ByteBuffer.allocateDirect(Gate.BUFFER_BYTES);
    private final ByteBuffer out = ByteBuffer.allocateDirect(Gate.BUFFER_BYTES);
    private final boolean sleeps;
    private SocketWait wait;
    private Answers answers;
    private SocketChannel channel;
    private int leader = -1;
    private long nextPollNs = System.nanoTime();

    /** With {@code sleeps}, a poll that finds no work waits in a {@link SocketWait}. */
    GateSubject(Nodes nodes, boolean sleeps) {
        this.sleeps = sleeps;
        this.nodes = nodes;
    }

    @Override
    public void start(Answers answers) throws Exception {
        this.answers = answers;
        nodes.start();
    }

    @Override
    public boolean propose(int slot, Command command) {
        return send(Gate.WRITE, slot, command.bytes());
    }

    @Override
    public boolean read(int slot) {
        return send(Gate.READ, slot, new byte[0]);
    }

    /** What is handed over in one go travels together: it leaves with the next poll, or when there is enough of it. */
    private boolean send(byte kind, int slot, byte[] payload) {
        if (channel == null && !findLeader()) {
            return false;
        }
        if (out.remaining() < Gate.REQUEST_HEADER_BYTES + payload.length) {
            return false;
        }
        request(out, kind, slot, payload);
        if (out.position() >= SEND_FROM_BYTES) {
            poll();
        }
        return true;
    }

    private static void request(ByteBuffer to, byte kind, int slot, byte[] payload) {
        to.putInt(Gate.REQUEST_HEADER_BYTES - Integer.BYTES + payload.length).put(kind).putInt(slot).put(payload);
    }

    @Override
    public boolean isPolled() {
        return true;
    }

    /** Sleeps between all polls with {@code --keys}, since collectors and snapshots need the cores. */
    @Override
    public IdleStrategy polling() {
        return KeySpace.OF_THIS_JVM.isGiven() ? new SleepingIdleStrategy(SLEEP_NS) : Subject.super.polling();
    }

    @Override
    public int poll() {
        if (channel == null) {
            return 0;
        }
        try {
            out.flip();
            int work = out.hasRemaining() ? channel.write(out) : 0;
            out.compact();
            final int received = channel.read(in);
            if (received < 0) {
                throw new IOException("closed by the node");
            }
            work += received;
            in.flip();
            boolean refused = false;
            while (in.remaining() >= Gate.ANSWER_BYTES) {
                refused |= takeAnswer(in.get(), in.getInt());
            }
            in.compact();
            if (refused) {
                disconnect();
            } else if (sleeps && work == 0) {
                wait.sleep(out.position() > 0);
                return 1; // the caller has no need to back off as well
            }
            return work;
        } catch (IOException e) {
            disconnect();
            answers.failed(0, "connection to node " + leader + ": " + e.getMessage());
            return 0;
        }
    }

    private boolean takeAnswer(byte kind, int slot) {
        if (kind == Gate.DONE) {
            answers.done(slot);
        } else {
            answers.failed(slot, "refused by node " + leader);
        }
        return kind != Gate.DONE;
    }

    private void disconnect() {
        try {
            channel.close();
            if (sleeps) {
                wait.close();
            }
        } catch (IOException e) {
            System.err.println("closing the connection to node " + leader + ": " + e.getMessage());
        }
        channel = null;
    }

    private boolean findLeader() {
        if (System.nanoTime() - nextPollNs < 0) {
            return false;
        }
        for (int id = 0; id < NODES && channel == null; id++) {
            channel = connectedIfLeader(id);
            leader = channel == null ? leader : id;
        }
        nextPollNs = System.nanoTime() + POLL_NS;
        in.clear();
        out.clear();
        return channel != null;
    }

    /** Null if that node is down or does not lead. */
    @SuppressWarnings("ThreadPriorityCheck") // nothing relies on it: the node may need this processor
    private SocketChannel connectedIfLeader(int id) {
        SocketChannel candidate = null;
        try {
            candidate = SocketChannel.open(new InetSocketAddress(Ports.host(id), Ports.of(id, Ports.GATE)));
            candidate.setOption(StandardSocketOptions.TCP_NODELAY, true);
            candidate.configureBlocking(false);
            in.clear();
            request(in, Gate.LEADS, 0, new byte[0]);
            candidate.write(in.flip());
            in.clear().limit(Gate.ANSWER_BYTES);
            final long deadline = System.nanoTime() + TIMEOUT_NS;
            while (in.hasRemaining() && candidate.read(in) >= 0 && System.nanoTime() - deadline < 0) {
                Thread.yield();
            }
            if (!in.hasRemaining() && in.get(0) == Gate.DONE) {
                wait = sleeps ? new SocketWait(candidate) : null;
                return candidate;
            }
            candidate.close();
            return null;
        } catch (IOException down) {
            if (candidate != null && candidate.isOpen()) {
                System.err.println("node " + id + ": " + down.getMessage());
            }
            return null;
        }
    }

    /** Leaves the gate, which polls for as long as it has a caller. */
    @Override
    public void rest() {
        if (channel != null) {
            disconnect();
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
        rest();
        nodes.close();
    }
}
