package io.balsa.benchmarks.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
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
 * A node of Apache Ratis that takes operations in its own process. Through Ratis's client they would run one at a
 * time, because the Netty server waits for each reply before it reads the connection's next request.
 */
final class RatisMember implements Member {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.nameUUIDFromBytes(new byte[1]));
    private static final int MOST_ENTRIES_OF_A_FORCE = 1024;
    private static final long ENTRIES_BETWEEN_SNAPSHOTS = 100_000;

    private final ClientId client = ClientId.randomId();
    private final Answers answers;
    private final RaftServer server;
    private final DivisionInfo info;
    private final RaftClientAsynchronousProtocol division;
    private long calls;

    RatisMember(int id, Setting setting, Answers answers) throws IOException {
        this.answers = answers;
        final List<RaftPeer> peers = IntStream.range(0, Subject.NODES)
            .mapToObj(peer -> RaftPeer.newBuilder().setId("n" + peer).setAddress(Ports.address(peer, 0)).build())
            .toList();
        server = RaftServer.newBuilder().setServerId(peers.get(id).getId()).setGroup(RaftGroup.valueOf(GROUP, peers))
            .setProperties(properties(id, setting)).setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(new RatisReplica()).build();
        server.start();
        info = server.getDivision(GROUP).getInfo();
        // The server's method of the same name passes each request to a pool and waits for it, which halves the rate.
        division = (RaftClientAsynchronousProtocol) server.getDivision(GROUP);
    }

    private static RaftProperties properties(int id, Setting setting) {
        final RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.NETTY);
        NettyConfigKeys.Server.setHost(properties, Ports.host(id));
        NettyConfigKeys.Server.setPort(properties, Ports.of(id, 0));
        RaftServerConfigKeys.setStorageDir(properties, List.of(setting.home(id).toFile()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !setting.forced());
        RaftServerConfigKeys.Log.setForceSyncNum(properties, MOST_ENTRIES_OF_A_FORCE);
        // These entries only record the commit index, which a majority can work out again.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Write.setElementLimit(properties, Caller.MOST_OUTSTANDING);
        // Three nodes share one heap: the log's index and the caches of entries and of replies would fill it.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, ENTRIES_BETWEEN_SNAPSHOTS);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        if (!setting.shortTimeouts()) { // with its default of 150 to 300 ms, a pause of the JVM starts an election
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
        return submit(slot, RaftClientRequest.writeRequestType(),
            Message.valueOf(UnsafeByteOperations.unsafeWrap(command.bytes())));
    }

    @Override
    public boolean read(int slot) {
        return submit(slot, RaftClientRequest.readRequestType(), Message.EMPTY);
    }

    private boolean submit(int slot, RaftClientRequest.Type type, Message message) {
        final RaftClientRequest request = RaftClientRequest.newBuilder().setClientId(client).setCallId(++calls)
            .setServerId(server.getId()).setGroupId(GROUP).setType(type).setMessage(message).build();
        try {
            final CompletableFuture<RaftClientReply> unused =
                division.submitClientRequestAsync(request).whenComplete((reply, failure) -> {
                    if (failure == null && reply.isSuccess()) {
                        answers.done(slot);
                    } else {
                        answers.failed(slot, String.valueOf(failure == null ? reply : failure));
                    }
                });
        } catch (IOException e) {
            answers.failed(slot, e.toString());
        }
        return true;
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
