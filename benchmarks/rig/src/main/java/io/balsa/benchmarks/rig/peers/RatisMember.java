package io.balsa.benchmarks.rig.peers;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * A node of Apache Ratis that takes operations in its own process. Through Ratis's client and Netty they would run
 * one at a time, because that server waits for each reply before it reads the connection's next request.
 */
public final class RatisMember implements Member {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.nameUUIDFromBytes(new byte[1]));
    private static final int MAX_ENTRIES_OF_A_FORCE = 1024;
    private static final long ENTRIES_BETWEEN_SNAPSHOTS = 100_000;
    /** Outlasts a run, because the timer of an answered request fails whichever request is pending by then. */
    private static final long SNAPSHOT_TIMEOUT_MS = TimeUnit.DAYS.toMillis(1);

    private final ClientId client = ClientId.randomId();
    private final Answers answers;
    private final RaftServer server;
    private final RaftGroupId group;
    private final DivisionInfo info;
    private final RaftClientAsynchronousProtocol division;
    private final boolean trims;
    private long calls;

    RatisMember(int id, Setting setting, Answers answers) throws IOException {
        this(started(id, setting, SupportedRpcType.NETTY), GROUP, setting, answers);
    }

    private RatisMember(RaftServer server, RaftGroupId group, Setting setting, Answers answers) throws IOException {
        this.server = server;
        this.group = group;
        this.answers = answers;
        trims = setting.trims();
        info = server.getDivision(group).getInfo();
        // The server's method of the same name passes each request to a pool and waits for it, which halves the rate.
        division = (RaftClientAsynchronousProtocol) server.getDivision(group);
    }

    /** Starts one server for the members of many groups. Priorities spread their leaders. */
    public static GroupHost host(int id, Setting setting, Answers answers) throws IOException {
        final RaftProperties properties = properties(id, setting, SupportedRpcType.NETTY);
        // Each member has a direct buffer for its log, of 8 MB by default, which must exceed an append.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("256KB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("512KB"));
        Rpc.setTimeoutMin(properties, TimeDuration.valueOf(GroupHost.PEER_TIMEOUT_MS, TimeUnit.MILLISECONDS));
        Rpc.setTimeoutMax(properties, Rpc.timeoutMin(properties).multiply(1.5));
        final RaftServer server = described(id, setting, properties).build();
        server.start();
        return number -> {
            final RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, number)),
                group().getPeers().stream().map(peer -> RaftPeer.newBuilder(peer)
                    .setPriority(idOf(peer.getId()) == GroupHost.leaderOf(number) ? 1 : 0).build()).toList());
            final RaftClientReply reply = server.groupManagement(
                GroupManagementRequest.newAdd(ClientId.randomId(), server.getId(), 0, group, true));
            if (!reply.isSuccess()) {
                throw new IOException("Ratis added no group: " + reply);
            }
            return new RatisMember(server, group.getGroupId(), setting, answers);
        };
    }

    /** Starts a node for a {@link RatisClientSubject}. */
    static Closeable forClients(int id, Setting setting) throws IOException {
        final RaftServer server = started(id, setting, SupportedRpcType.GRPC);
        if (setting.trims()) {
            SnapshotRequests.follow(id, setting, () -> trim(server));
        }
        return server;
    }

    static RaftGroup group() {
        return RaftGroup.valueOf(GROUP, IntStream.range(0, Subject.NODES)
            .mapToObj(peer -> RaftPeer.newBuilder().setId("n" + peer).setAddress(Ports.address(peer, 0)).build())
            .toList());
    }

    static int idOf(RaftPeerId peer) {
        return Integer.parseInt(peer.toString().substring(1));
    }

    private static RaftServer started(int id, Setting setting, SupportedRpcType rpc) throws IOException {
        final RaftServer server = described(id, setting, properties(id, setting, rpc)).setGroup(group()).build();
        server.start();
        return server;
    }

    private static RaftServer.Builder described(int id, Setting setting, RaftProperties properties) {
        System.getProperties().stringPropertyNames().stream().filter(name -> name.startsWith("raft."))
            .forEach(name -> properties.set(name, System.getProperty(name)));
        return RaftServer.newBuilder().setServerId(RaftPeerId.valueOf("n" + id)).setProperties(properties)
            .setOption(RaftStorage.StartupOption.RECOVER).setStateMachineRegistry(group -> {
                final int number = group.equals(GROUP) ? 0 : (int) group.getUuid().getLeastSignificantBits();
                return new RatisReplica(new SmallMap(new Board(setting).counter(number, id)));
            });
    }

    private static RaftProperties properties(int id, Setting setting, SupportedRpcType rpc) {
        final RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, rpc);
        NettyConfigKeys.Server.setHost(properties, Ports.host(id));
        NettyConfigKeys.Server.setPort(properties, Ports.of(id, 0));
        GrpcConfigKeys.Server.setHost(properties, Ports.host(id));
        GrpcConfigKeys.Server.setPort(properties, Ports.of(id, 0));
        if (rpc == SupportedRpcType.GRPC) {
            // One ordered client's requests run one after the other, so more threads only take turns.
            GrpcConfigKeys.Server.setAsyncRequestThreadPoolCached(properties, false);
            GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, 1);
            RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
            RaftServerConfigKeys.ThreadPool.setClientSize(properties, 1);
            GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 1);
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(setting.home(id).toFile()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !setting.forced());
        RaftServerConfigKeys.Log.setForceSyncNum(properties, MAX_ENTRIES_OF_A_FORCE);
        // These entries only record the commit index, which a majority can work out again.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Write.setElementLimit(properties, Caller.MAX_OUTSTANDING);
        // Three nodes share one heap: the log's index and the caches of entries and of replies would fill it.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, ENTRIES_BETWEEN_SNAPSHOTS);
        if (setting.trims()) {
            RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
        }
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        if (setting.kills() == Setting.Kills.NONE) {
            // With its default of 150 to 300 ms, a pause of the JVM starts an election.
            Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
            Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
            Rpc.setFirstElectionTimeoutMin(properties, Rpc.TIMEOUT_MIN_DEFAULT);
            Rpc.setFirstElectionTimeoutMax(properties, Rpc.TIMEOUT_MAX_DEFAULT);
        }
        return properties;
    }

    @Override
    public boolean leads() {
        return info.isLeaderReady();
    }

    @Override
    public boolean propose(int slot, Command command) {
        return submit(slot, RaftClientRequest.writeRequestType(), message(command));
    }

    static Message message(Command command) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(command.bytes()));
    }

    @Override
    public boolean read(int slot) {
        return submit(slot, RaftClientRequest.readRequestType(), Message.EMPTY);
    }

    private boolean submit(int slot, RaftClientRequest.Type type, Message message) {
        final RaftClientRequest request = RaftClientRequest.newBuilder().setClientId(client).setCallId(++calls)
            .setServerId(server.getId()).setGroupId(group).setType(type).setMessage(message).build();
        try {
            tell(answers, slot, division.submitClientRequestAsync(request));
        } catch (IOException e) {
            answers.failed(slot, e.toString());
        }
        return true;
    }

    static void tell(Answers answers, int slot, CompletableFuture<RaftClientReply> outcome) {
        final CompletableFuture<RaftClientReply> unused = outcome.whenComplete((reply, failure) -> {
            if (failure == null && reply.isSuccess()) {
                answers.done(slot);
            } else {
                answers.failed(slot, String.valueOf(failure == null ? reply : failure));
            }
        });
    }

    /** Outside a run that trims the logs, Ratis keeps its own pace. */
    @Override
    public void snapshot() throws IOException {
        if (trims) {
            trim(server);
        }
    }

    private static void trim(RaftServer server) throws IOException {
        final RaftClientReply reply = server.snapshotManagement(
            SnapshotManagementRequest.newCreate(ClientId.randomId(), server.getId(), GROUP, 0, SNAPSHOT_TIMEOUT_MS));
        if (!reply.isSuccess()) {
            throw new IOException("Ratis took no snapshot: " + reply);
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
