package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.closure.SynchronizedClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.log.RocksDBSegmentLogStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;

/** A node of SOFAJRaft: pipelined replication, ReadIndex reads; between hosts, the segment log and larger buffers. */
public final class SofaJraftMember implements Member {
    private static final byte[] NO_CONTEXT = new byte[0];
    private static final String SNAPSHOT_FILE = "map";
    /** A follower fetches one piece of a snapshot in each round trip; the default is 128 KiB. */
    private static final int SNAPSHOT_PIECE_BYTES = 8 << 20;
    /** A connection refuses requests while it holds more than this; the default is 512 KiB. */
    private static final int WRITE_BUFFER_BYTES = 64 << 20;
    /** Each member has four rings, of 16,384 slots by default. */
    private static final int HOSTED_RING_SLOTS = 2048;
    /** The default pool has no queue. With tens of groups it rejects the wake-ups of replicators, which then stall. */
    private static final ThreadPoolExecutor HOSTED_POOL = new ThreadPoolExecutor(2 * Utils.cpus(), 2 * Utils.cpus(), 0,
        TimeUnit.SECONDS, new LinkedBlockingQueue<>(Subject.NODES * Caller.MAX_OUTSTANDING));
    private static final Set<String> POOLED_GROUPS = ConcurrentHashMap.newKeySet();

    private final Replica replica;
    private final Answers answers;
    private final RaftGroupService service;
    private final Node node;

    SofaJraftMember(int id, Setting setting, Answers answers) {
        this.answers = answers;
        replica = new Replica(new SmallMap(setting.counter(id)));
        if (Ports.ON_HOSTS) {
            System.setProperty("bolt.channel_write_buf_low_water_mark", String.valueOf(WRITE_BUFFER_BYTES / 2));
            System.setProperty("bolt.channel_write_buf_high_water_mark", String.valueOf(WRITE_BUFFER_BYTES));
            // The buffer for a piece is copied each time it grows by this much; the default is 1 KiB.
            System.setProperty("jraft.byte_buf.size", String.valueOf(SNAPSHOT_PIECE_BYTES));
        }
        setting.home(id).toFile().mkdirs();
        service = new RaftGroupService("rig", peer(id), options(setting.home(id), setting));
        node = service.start();
    }

    private SofaJraftMember(int id, int group, RpcServer server, Setting setting, Answers answers) {
        this.answers = answers;
        replica = new Replica(new SmallMap(new Board(setting).counter(group, id)));
        final Path home = setting.home(id).resolve(GroupHost.name(group));
        home.toFile().mkdirs();
        final NodeOptions options = options(home, setting);
        options.setSharedTimerPool(true);
        // The member with the shorter timeout wins the first election.
        options.setElectionTimeoutMs(GroupHost.PEER_TIMEOUT_MS * (id == GroupHost.leaderOf(group) ? 1 : 4));
        options.getRaftOptions().setDisruptorBufferSize(HOSTED_RING_SLOTS);
        if (POOLED_GROUPS.add(GroupHost.name(group))) {
            ThreadPoolsFactory.registerThreadPool(GroupHost.name(group), HOSTED_POOL);
        }
        service = new RaftGroupService(GroupHost.name(group), peer(id), options, server, true);
        node = service.start(false);
    }

    /** Starts one RPC server for the members of many groups, which also share their timers. */
    public static GroupHost host(int id, Setting setting, Answers answers) {
        final RpcServer server = RaftRpcServerFactory.createAndStartRaftRpcServer(peer(id).getEndpoint());
        return group -> new SofaJraftMember(id, group, server, setting, answers);
    }

    private static PeerId peer(int id) {
        return new PeerId(Ports.host(id), Ports.of(id, 0));
    }

    private NodeOptions options(Path home, Setting setting) {
        final Configuration members = new Configuration();
        for (int member = 0; member < Subject.NODES; member++) {
            members.addPeer(peer(member));
        }
        final NodeOptions options = new NodeOptions();
        options.setInitialConf(members);
        options.setFsm(replica);
        options.setLogUri(home.resolve("log").toString());
        options.setRaftMetaUri(home.resolve("meta").toString());
        options.setDisableCli(true);
        // Each timer's thread wakes every millisecond, also while another system is measured.
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        if (Ports.ON_HOSTS) { // the segment log differs from RocksDB alone only for entries of 4 KiB or more
            options.setServiceFactory(new SegmentLog());
        }
        final RaftOptions raft = options.getRaftOptions();
        raft.setSync(setting.forced());
        raft.setSyncMeta(setting.forced());
        if (setting.shortTimeouts()) {
            options.setElectionTimeoutMs(150);
            raft.setMaxElectionDelayMs(150);
        }
        if (setting.snapshots() || !Ports.ON_HOSTS) {
            options.setSnapshotUri(home.resolve("snapshots").toString());
        }
        if (setting.snapshots()) {
            raft.setMaxByteCountPerRpc(SNAPSHOT_PIECE_BYTES);
        }
        return options;
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }

    @Override
    public boolean propose(int slot, Command command) {
        node.apply(new Task(ByteBuffer.wrap(command.bytes()), status -> answer(slot, status)));
        return true;
    }

    @Override
    public boolean read(int slot) {
        node.readIndex(NO_CONTEXT, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                answer(slot, status);
            }
        });
        return true;
    }

    private void answer(int slot, Status status) {
        if (status.isOk()) {
            answers.done(slot);
        } else {
            answers.failed(slot, status.toString());
        }
    }

    @Override
    public Progress progress() {
        return new Progress(node.isLeader(), replica.termLed, node.getLastAppliedLogIndex());
    }

    /** A node that is saving or installing a snapshot refuses another, and the one under way drops its log as well. */
    @Override
    public void snapshot() throws InterruptedException {
        await(done -> node.snapshot(
            status -> done.run(status.getRaftError() == RaftError.EBUSY ? Status.OK() : status)));
    }

    /** Takes two snapshots, because SOFAJRaft keeps the log since the last but one. */
    @Override
    public void compact() throws InterruptedException {
        await(node::snapshot);
        await(done -> node.apply(new Task(ByteBuffer.allocate(Long.BYTES), done)));
        await(node::snapshot);
    }

    private static void await(Consumer<Closure> operation) throws InterruptedException {
        final SynchronizedClosure done = new SynchronizedClosure();
        operation.accept(done);
        if (!done.await().isOk()) {
            throw new IllegalStateException(done.getStatus().toString());
        }
    }

    @Override
    public void close() {
        service.shutdown();
        try {
            service.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class SegmentLog extends DefaultJRaftServiceFactory {
        @Override
        public LogStorage createLogStorage(String uri, RaftOptions options) {
            return new RocksDBSegmentLogStorage(uri, options);
        }
    }

    private static final class Replica extends StateMachineAdapter {
        private final SmallMap map;
        /** Stands in for the current term, which a node keeps to itself. */
        private volatile long termLed;

        Replica(SmallMap map) {
            this.map = map;
        }

        @Override
        public void onLeaderStart(long term) {
            termLed = term;
        }

        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                map.put(entries.getData().duplicate()); // the leader sends a late follower this very buffer
                final Closure done = entries.done();
                if (done != null) {
                    done.run(Status.OK());
                }
                entries.next();
            }
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            try (OutputStream out = Files.newOutputStream(Path.of(writer.getPath(), SNAPSHOT_FILE))) {
                map.writeTo(out);
            } catch (IOException e) {
                done.run(new Status(RaftError.EIO, "%s", e));
                return;
            }
            writer.addFile(SNAPSHOT_FILE);
            done.run(Status.OK());
        }

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            try (InputStream in = Files.newInputStream(Path.of(reader.getPath(), SNAPSHOT_FILE))) {
                map.readFrom(in);
                return true;
            } catch (IOException e) {
                System.err.println("SOFAJRaft: cannot read its snapshot: " + e);
                return false;
            }
        }
    }
}
