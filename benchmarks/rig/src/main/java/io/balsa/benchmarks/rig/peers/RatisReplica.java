package io.balsa.benchmarks.rig.peers;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Runs the {@link SmallMap} in Ratis. It takes snapshots, because Ratis indexes its whole log in the heap. */
final class RatisReplica extends BaseStateMachine {
    private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
    private final SmallMap map;

    RatisReplica(SmallMap map) {
        this.map = map;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        snapshots.init(storage);
        final SingleFileSnapshotInfo latest = snapshots.getLatestSnapshot();
        if (latest != null) {
            map.readFrom(new ByteArrayInputStream(Files.readAllBytes(latest.getFile().getPath())));
            setLastAppliedTermIndex(latest.getTermIndex());
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public long takeSnapshot() throws IOException {
        final TermIndex last = getLastAppliedTermIndex();
        final Path file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        Files.write(file, map.toBytes(), StandardOpenOption.CREATE, StandardOpenOption.DSYNC);
        snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, null), last));
        return last.getIndex();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        final LogEntryProto entry = transaction.getLogEntry();
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return reply(map.put(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return reply(0);
    }

    private static CompletableFuture<Message> reply(long count) {
        return CompletableFuture.completedFuture(
            Message.valueOf(UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Long.BYTES).putLong(0, count))));
    }
}
