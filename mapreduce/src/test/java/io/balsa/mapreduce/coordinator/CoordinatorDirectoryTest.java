package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.balsa.aeron.AeronConfig;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.cli.TestKeys;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Change;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds which directories a coordinator opens, and as a member of which group. */
@Tag("system")
@ExtendWith(TestKeys.class)
final class CoordinatorDirectoryTest {
    /** The members with which the recorded directories were founded. */
    private static final Map<Integer, String> RECORDED = Map.of(0, "127.7.1.43:17001");

    private final int port = FreePorts.neighbours(3);
    private final String raft = "127.0.0.1:" + port;
    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"f1143fa", "98f7ee6", "fcb8a450"})
    void anOlderDirectoryMovesAndRisesWithItsClusterId(String commit) throws IOException {
        final String clusterId = unpack(commit);
        try (CoordinatorNode node = start(RECORDED, Optional.of(raft), OptionalLong.empty());
             RemoteCoordination remote = connect(node)) {
            Poll.await("the group rises", () -> remote.group().list().level() == Levels.FLOOR);
            remote.group().apply(Change.move(0, raft));
        }
        try (CoordinatorNode node = start(Map.of(), Optional.empty(), OptionalLong.empty());
             RemoteCoordination remote = connect(node)) {
            assertEquals(raft, node.raftAddress());
            assertEquals(clusterId, remote.group().list().clusterId());
            assertEquals(2, new JobClient(remote).lookAtAll().size());
        }
    }

    @Test
    void atLevelOneOtherMembersNeedTheClusterId() throws IOException {
        final String clusterId = unpack("f1143fa");
        final String why = assertThrows(RaftException.class,
            () -> start(Map.of(0, raft), Optional.empty(), OptionalLong.empty())).getMessage();
        assertTrue(why.endsWith("--cluster-id " + clusterId), why);
        try (CoordinatorNode node =
            start(Map.of(0, raft), Optional.empty(), OptionalLong.of(Long.parseUnsignedLong(clusterId, 16)));
             RemoteCoordination remote = connect(node)) {
            assertEquals(clusterId, remote.group().list().clusterId());
        }
    }

    @Test
    void anOldGroupAtLevelOneTakesAJobOfCommandsAfterOneUpgrade() throws IOException {
        unpack("f1143fa");
        try (CoordinatorNode node = start(RECORDED, Optional.of(raft), OptionalLong.empty());
             RemoteCoordination remote = connect(node)) {
            final Path input = Files.writeString(dir.resolve("input"), "word");
            final Job job = Job.named("cat").mapperCommand("cat").reducerCommand("cat").input(input.toString())
                .output(dir.resolve("output"));
            final JobClient client = new JobClient(remote);
            final String why = assertThrows(InvalidJobException.class, () -> client.submit(7, job.spec())).getMessage();
            assertTrue(why.endsWith("run 'mr member upgrade'"), why);
            remote.group().apply(Change.upgrade());
            client.submit(7, job.spec().withHadoopRules("has key fields"));
            assertEquals("cat", client.look(7).name());
        }
    }

    @Test
    void theDirectoryOfAnotherProgramIsRefused() {
        final StateMachine<Long> other = (index, term, command, offset, length) -> index;
        try (RaftNode<Long> node = BalsaNode.development(dir.resolve("c0")).start(other)) {
            assertInstanceOf(Outcome.Committed.class, node.propose(new byte[16], Poll.PATIENCE));
        }
        final String why = assertThrows(RaftException.class,
            () -> start(Map.of(0, raft), Optional.empty(), OptionalLong.empty())).getMessage();
        assertTrue(why.contains("belongs to another program"), why);
    }

    /** Returns the cluster id of the recorded directory. */
    private String unpack(String commit) throws IOException {
        try (InputStream archive = getClass().getResourceAsStream("/" + commit + "/coordinator")) {
            DirectoryArchive.unpack(archive, dir);
        }
        return Long.toHexString(MmapStorage.identityOf(dir.resolve("c0")).orElseThrow().clusterId());
    }

    private CoordinatorNode start(Map<Integer, String> members, Optional<String> address, OptionalLong clusterId) {
        return CoordinatorNode.start(new CoordinatorNode.Options(0, new TreeMap<>(members), "127.0.0.1:" + (port + 2),
            dir.resolve("c0"), false, false, Coordinator.LEASE, Optional.empty(), new CoordinatorNode.Start(address,
                false, false, clusterId, Optional.empty(), AeronConfig.DEFAULT_MTU, true, Optional.empty())));
    }

    private static RemoteCoordination connect(CoordinatorNode node) {
        return RemoteCoordination.open(List.of(node.address()), Poll.PATIENCE);
    }
}
