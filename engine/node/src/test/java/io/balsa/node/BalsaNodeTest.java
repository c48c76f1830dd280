package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts real members, on UDP of the loopback interface and in temporary directories. */
@Tag("system")
final class BalsaNodeTest {
    @TempDir
    private Path temp;

    private final Map<Integer, String> alone = Loopback.members(1);

    /** Whatever a test did: a member that is closed, or was not started, leaves no thread behind. */
    @AfterEach
    void noThreadIsLeft() {
        assertEquals(List.of(), Thread.getAllStackTraces().keySet().stream().filter(Thread::isAlive)
            .map(Thread::getName).filter(name -> name.startsWith("balsa")).toList());
    }

    @Test
    void threeMembersAgreeAndRememberIt() {
        final Map<Integer, String> members = Loopback.members(3);
        final long before = proposeToAll(members, true);
        final long after = proposeToAll(members, false);
        assertTrue(after > before, after + " commands after " + before);
    }

    /** Starts all members, has one command committed, and closes them. */
    private long proposeToAll(Map<Integer, String> members, boolean bootstrap) {
        final List<RaftNode<Long>> nodes = new ArrayList<>();
        try {
            members.keySet().forEach(id -> nodes.add(
                BalsaNode.of(id, members, dir(id)).cluster("test").bootstrap(bootstrap).start(new Counter())));
            return commit(nodes);
        } finally {
            nodes.forEach(RaftNode::close);
        }
    }

    @Test
    void aNewGroupComesToTheNewestLevelThoughItsFirstLeaderIsGone() {
        final Map<Integer, String> members = Loopback.members(3);
        final List<RaftNode<Long>> nodes = new ArrayList<>();
        try {
            members.keySet().forEach(id -> nodes.add(BalsaNode.of(id, members, dir(id)).bootstrap(true)
                .raft(raft -> raft.noOpPerTerm(false)).start(new Counter())));
            Poll.await("the group takes a command at level 1", () -> nodes.stream()
                .anyMatch(node -> node.propose(new byte[8], PATIENCE) instanceof Outcome.Committed));
            nodes.forEach(RaftNode::close);
            nodes.clear();
            members.keySet().forEach(id -> nodes.add(founder(id, members)));
            Poll.await("the group reaches the newest level",
                () -> nodes.getFirst().status().members().membership().level() == Levels.newest());
        } finally {
            nodes.forEach(RaftNode::close);
        }
    }

    @ParameterizedTest(name = "it was started with joining({0})")
    @ValueSource(booleans = {false, true})
    void oneStartWithRebuildGivesAWipedVoterItsVoteBack(boolean joining) {
        final Map<Integer, String> members = Loopback.members(3);
        final BalsaNode wiped = BalsaNode.of(2, members, dir(3));
        try (RaftNode<Long> first = founder(0, members); RaftNode<Long> second = founder(1, members)) {
            try (RaftNode<Long> lost = founder(2, members)) {
                Poll.await("the directories are listed",
                    () -> List.of(first, second, lost).stream().allMatch(node -> node.status().members().index() > 0));
            }
            try (RaftNode<Long> stranded = wiped.joining(joining).start(new Counter())) {
                Poll.await("the member names its cure",
                    () -> stranded.status().quorumTrouble().orElse("").contains("BalsaNode.rebuild(true)"));
            }
        }
        wiped.joining(false).rebuild(true).start(new Counter()).close();
        assertEquals(Storage.Standing.VOTE_LOST, MmapStorage.identityOf(dir(3)).orElseThrow().standing());
        try (RaftNode<Long> first = founder(0, members); RaftNode<Long> second = founder(1, members);
             RaftNode<Long> cured = wiped.rebuild(false).start(new Counter())) {
            Poll.await("all vote, and none reports trouble", () -> List.of(first, second, cured).stream()
                .allMatch(node -> node.status().voter() && node.status().quorumTrouble().isEmpty()));
        }
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void aNewGroupThatForgotToBootstrapServesOnceItFollowsTheAdvice(Durability durability) throws IOException {
        final Map<Integer, String> members = Loopback.members(2);
        final BalsaNode first = BalsaNode.of(0, members, dir(0)).durability(durability);
        final BalsaNode second = BalsaNode.of(1, members, dir(1)).durability(durability);
        try (RaftNode<Long> one = first.start(new Counter()); RaftNode<Long> other = second.start(new Counter())) {
            Poll.await("both name the cure", () -> List.of(one, other).stream().allMatch(node -> node.status()
                .quorumTrouble().orElse("").endsWith("each member on a new directory with BalsaNode.bootstrap(true)")));
        }
        Files.move(dir(0), dir(2));
        Files.move(dir(1), dir(3));
        try (RaftNode<Long> one = first.bootstrap(true).start(new Counter());
             RaftNode<Long> other = second.bootstrap(true).start(new Counter())) {
            assertTrue(commit(List.of(one, other)) > 0);
        }
    }

    private RaftNode<Long> founder(int id, Map<Integer, String> members) {
        return BalsaNode.of(id, members, dir(id)).bootstrap(true).start(new Counter());
    }

    @Test
    void aPortInUseLeavesNothingOpenAndTheSameCallWorksOnceItIsFree() throws Exception {
        final BalsaNode node = BalsaNode.of(0, alone, dir(0)).bootstrap(true);
        final Endpoint own = Endpoint.parse(alone.get(0));
        try (DatagramSocket other = new DatagramSocket(new InetSocketAddress(own.host(), own.port()))) {
            assertTrue(other.isBound());
            assertRefused("UDP port " + own.port(), () -> node.start(new Counter()));
            noThreadIsLeft();
            assertRefused("UDP port " + own.port(), () -> node.start(new Counter()));

            // an embedder's main thread ends with the exception, and nothing of ours may keep the process alive
            final String said = OneStart.inAnotherProcess(true, alone.get(0), dir(0));
            assertTrue(said.startsWith("TransportException: UDP port"), said);
        }
        assertEquals(1, commitAlone(node));
    }

    @Test
    void withoutTheJvmFlagsNothingIsFormattedAndTheFlagsAreNamed() throws Exception {
        final String said = OneStart.inAnotherProcess(false, alone.get(0), dir(0));
        assertTrue(said.startsWith("RaftException"), said);
        assertTrue(said.contains("--add-opens java.base/jdk.internal.misc=ALL-UNNAMED"), said);
        Files.readAllLines(Path.of("bin/jvm.args")).stream().filter(line -> line.startsWith("--"))
            .forEach(flag -> assertTrue(said.contains(flag.replace("=java.base", " java.base")), said));
        assertFalse(Files.exists(dir(0)));
        assertEquals(1, commitAlone(BalsaNode.of(0, alone, dir(0)).bootstrap(true)));
    }

    @Test
    void aDescriptionThatCannotWorkIsRefusedBeforeTheDirectoryIsTouched() {
        final BalsaNode sound = BalsaNode.of(0, alone, dir(0)).bootstrap(true);
        final Map<String, BalsaNode> wrong = new TreeMap<>(Map.of(
            "nodeId 7 is not among the members", BalsaNode.of(7, alone, dir(0)),
            "another node has that port",
            BalsaNode.of(0, Map.of(0, "127.0.0.1:9000", 1, "127.0.0.1:9001"), dir(0)),
            "heartbeatInterval",
            BalsaNode.of(0, alone, dir(0)).raft(raft -> raft.heartbeatInterval(Duration.ofDays(1))),
            "name the member in BalsaNode.of only", BalsaNode.of(0, alone, dir(0)).raft(raft -> raft.nodeId(1)
                .members(List.of(0, 1))),
            "lower maxCommandBytes", BalsaNode.of(0, alone, dir(0)).log(new MmapConfig(1 << 20, 1 << 20)),
            "leaves no next port",
            BalsaNode.of(0, alone, dir(0)).network(network -> network.bind(Endpoint.parse("127.0.0.1:65535"))),
            "ask for one of them", BalsaNode.of(0, alone, dir(0)).bootstrap(true).rebuild(true)));
        wrong.forEach((why, node) -> {
            final String message =
                assertThrows(IllegalArgumentException.class, () -> node.start(new Counter()), why).getMessage();
            assertTrue(message.contains(why), message);
        });
        assertThrows(NullPointerException.class, () -> sound.start(null));
        final String address = assertThrows(IllegalArgumentException.class,
            () -> BalsaNode.of(0, Map.of(0, "127.0.0.1"), dir(0))).getMessage();
        assertTrue(address.matches("members: node 0: .* is not host:port.*"), address);
        assertFalse(Files.exists(dir(0)));
    }

    @Test
    void aDirectoryOfAnotherMemberGroupOrKindIsRefusedAndLeftAsItIs() throws IOException {
        final BalsaNode owner = BalsaNode.of(0, alone, dir(0)).cluster("orders").bootstrap(true);
        assertEquals(1, commitAlone(owner));
        final List<String> before = files(dir(0));
        final Map<Integer, String> two = Loopback.members(2);
        assertRefused("belongs to node 0, not to node 1", () -> BalsaNode.of(1, two, dir(0)).open());
        assertRefused("name the cluster that it was made for in BalsaNode.cluster",
            () -> BalsaNode.of(0, alone, dir(0)).cluster("invoices").open());
        assertRefused("was made for durability FORCED, not for MEMORY_QUORUM: it is chosen when a cluster is made",
            () -> BalsaNode.of(0, alone, dir(0)).durability(Durability.MEMORY_QUORUM).open());
        assertRefused("needs no unsafe recovery: start the node without",
            () -> BalsaNode.of(0, alone, dir(0)).raft(raft -> raft.unsafeRecovery(true)).open());
        assertEquals(before, files(dir(0)));
        assertEquals(2, commitAlone(owner));
        assertEquals(3, commitAlone(BalsaNode.of(0, alone, dir(0))), "it is known whose the directory is");
    }

    @Test
    void theRefusalsLeadAWipedMemberToItsGroupsDurability() throws IOException {
        final BalsaNode recovering =
            BalsaNode.of(0, alone, dir(0)).rebuild(true).raft(raft -> raft.unsafeRecovery(true));
        assertRefused("add BalsaNode.durability(MEMORY_QUORUM)", recovering::open);
        BalsaNode.of(0, alone, dir(0)).rebuild(true).open().close();
        final String cure = "move the node's directory away, and start it with BalsaNode.durability(MEMORY_QUORUM)";
        assertRefused(cure, recovering::open);
        assertRefused(cure, recovering.durability(Durability.MEMORY_QUORUM)::open);
        Files.move(dir(0), dir(1));
        assertEquals(1, commitAlone(recovering));
    }

    @Test
    void aMemberMaySwitchItsWriterAtAnyStart() {
        final MmapConfig calls = MmapConfig.defaults().withWriter(MmapConfig.Writer.CALLS);
        final Logger logger = Logger.getLogger(OpenNode.class.getName());
        final List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> lines.add(line.getMessage()));
        logger.setLevel(Level.FINE);
        try {
            assertEquals(1, commitAlone(BalsaNode.of(0, alone, dir(0)).bootstrap(true)));
            assertEquals(2, commitAlone(BalsaNode.of(0, alone, dir(0)).log(calls)));
            assertEquals(3, commitAlone(BalsaNode.of(0, alone, dir(0))));
            Poll.await("each start is logged", () -> lines.size() >= 3);
        } finally {
            logger.setLevel(null);
            logger.setFilter(null);
        }
        assertEquals(List.of(false, true, false),
            lines.stream().map("balsa-0: uses the log writer 'calls', because it is configured"::equals).toList());
    }

    @Test
    void otherMembersAreRefusedAndOtherAddressesAreNot() {
        BalsaNode.of(0, alone, dir(0)).bootstrap(true).open().close(); // nothing but its founders is known of it
        assertRefused("was made for the members 0, not for 0,1,2",
            () -> BalsaNode.of(0, Loopback.members(3), dir(0)).open());
        noThreadIsLeft();
        assertEquals(1, commitAlone(BalsaNode.of(0, Loopback.members(1), dir(0))));
    }

    @Test
    void onceTheLogNamesTheMembersTheyMayBeLeftOut() {
        try (RaftNode<Long> node = BalsaNode.of(0, alone, dir(0)).bootstrap(true).start(new Counter())) {
            Poll.await("the log names the members",
                () -> commit(List.of(node)) > 0 && node.status().members().membership().level() >= 2);
        }
        try (OpenNode open = BalsaNode.of(0, Map.of(), dir(0)).open()) {
            assertEquals(alone, open.members());
        }
        assertTrue(commitAlone(BalsaNode.of(0, Map.of(1, alone.get(0)), dir(0))) > 1, "another one at its address");
        noThreadIsLeft();
        BalsaNode.of(0, alone, dir(1)).bootstrap(true).open().close();
        assertRefused("name its address and all other members'", () -> BalsaNode.of(0, Map.of(), dir(1)).open());
    }

    @Test
    void anEmptyDirectoryIsANewcomersWhereTheGroupRuns() {
        try (OpenNode node = BalsaNode.of(0, Loopback.members(2), dir(0)).joining(true).open()) {
            assertEquals(Storage.Standing.JOINING, node.storage().identity().standing());
        }
        assertThrows(IllegalArgumentException.class,
            () -> BalsaNode.of(0, alone, dir(1)).joining(true).bootstrap(true).open());
    }

    @Test
    void anEmptyDirectoryIsAFollowersUnlessTheGroupIsFounded() {
        try (OpenNode node = BalsaNode.of(0, alone, dir(0)).open()) {
            assertEquals(OpenNode.Preparation.FORMATTED, node.preparation());
            assertEquals(Storage.Standing.FOLLOWER, node.storage().identity().standing());
        }
        try (OpenNode node = BalsaNode.of(0, alone, dir(0)).bootstrap(true).open()) {
            assertEquals(OpenNode.Preparation.NONE, node.preparation());
            assertEquals(Storage.Standing.FOLLOWER, node.storage().identity().standing(), "it may have voted since");
        }
        try (OpenNode node = BalsaNode.of(0, alone, dir(1)).bootstrap(true).durability(Durability.MEMORY_QUORUM)
            .open()) {
            assertEquals(Storage.Standing.VOTER, node.storage().identity().standing());
            assertEquals(Durability.MEMORY_QUORUM, node.storage().identity().durability());
        }
    }

    /** The number stands in every directory that was formatted for the name. */
    @Test
    void aGroupsNameAlwaysStandsForTheSameNumber() {
        try (OpenNode node = BalsaNode.of(0, alone, dir(0)).cluster("orders").open()) {
            assertEquals(2023957755765852388L, node.storage().identity().clusterId());
        }
        try (OpenNode node = BalsaNode.of(0, alone, dir(1)).open()) {
            assertEquals(-5087461961350492809L, node.storage().identity().clusterId());
        }
        try (OpenNode node = BalsaNode.of(0, alone, dir(2)).clusterId(42).open()) {
            assertEquals(42, node.storage().identity().clusterId());
        }
    }

    @Test
    void whatWasOpenedIsClosedUnlessItIsStarted() {
        final BalsaNode description = BalsaNode.of(0, alone, dir(0)).bootstrap(true);
        final OpenNode abandoned = description.open();
        assertRefused("already open in this process", description::open);
        abandoned.close();
        assertThrows(IllegalStateException.class, () -> abandoned.start(new Counter()));
        noThreadIsLeft();

        final OpenNode open = description.open();
        try (RaftNode<Long> node = open.start(new Counter())) {
            open.close(); // the parts are the member's now
            assertThrows(IllegalStateException.class, () -> open.start(new Counter()));
            assertEquals(1, commit(List.of(node)));
        }
    }

    @Test
    void anInterruptedThreadStartsAndClosesMembersAsAnyOther() {
        final BalsaNode description = BalsaNode.of(0, alone, dir(0)).bootstrap(true);
        Thread.currentThread().interrupt();
        description.open().close();
        BalsaNode.of(0, alone, dir(1)).bootstrap(true).start(new Counter()).close();
        final OpenNode open = description.open();
        open.storage().log().reset(5, 1); // as if a snapshot covered the entries before
        assertRefused("the log begins with entry 6", () -> open.start(new Counter()));
        assertTrue(Thread.interrupted(), "the interrupt flag stays set");
        assertRefused("the log begins with entry 6", () -> description.start(new Counter()));
    }

    @Test
    void aMemberThatCannotStartClosesWhatWasOpened() {
        final BalsaNode description = BalsaNode.of(0, alone, dir(0)).bootstrap(true);
        final OpenNode open = description.open();
        open.storage().log().reset(5, 1); // as if a snapshot covered the entries before
        assertRefused("the log begins with entry 6", () -> open.start(new Counter()));
        noThreadIsLeft();
        assertRefused("the log begins with entry 6", () -> description.start(new Counter()));
    }

    @Test
    void aDamagedDirectoryIsRebuiltAndASoundOneIsLeftAsItIs() throws IOException {
        final Map<Integer, String> members = Loopback.members(3);
        BalsaNode.of(0, members, dir(0)).bootstrap(true).open().close();
        try (OpenNode sound = BalsaNode.of(0, members, dir(0)).rebuild(true).open()) {
            assertEquals(OpenNode.Preparation.NONE, sound.preparation());
            assertEquals(Storage.Standing.VOTER, sound.storage().identity().standing());
        }
        Files.write(dir(0).resolve("vote"), new byte[1]);
        assertThrows(RaftException.class, () -> BalsaNode.of(0, members, dir(0)).open());
        try (OpenNode rebuilt = BalsaNode.of(0, members, dir(0)).rebuild(true).open()) {
            assertEquals(OpenNode.Preparation.EMPTIED, rebuilt.preparation());
            assertEquals(Storage.Standing.VOTE_LOST, rebuilt.storage().identity().standing());
        }
    }

    @Test
    void aSoleVoterRefusesARebuildAndIsNotAdvisedOne() throws IOException {
        final BalsaNode sole = BalsaNode.of(0, alone, dir(0));
        try (RaftNode<Long> node = sole.bootstrap(true).start(new Counter())) {
            assertEquals(1, commit(List.of(node)));
            Poll.await("the log names the members", () -> node.leadership().level() > Levels.FIRST);
        }
        Files.move(dir(0).resolve("vote"), temp.resolve("vote"));
        final List<String> before = files(dir(0));
        final String cure = "node 0 is its group's only voter, so no peer can restore it; if its files were only moved";
        assertRefused("term and vote are lost; " + cure, sole.bootstrap(false)::open);
        assertTrue(sole.check().getFirst().contains(cure), sole.check()::toString);
        assertRefused("last copy of the state: " + cure, sole.rebuild(true)::open);
        assertRefused("last copy", BalsaNode.of(0, Loopback.members(3), dir(0)).rebuild(true)::open);
        assertEquals(before, files(dir(0)));
        Files.move(temp.resolve("vote"), dir(0).resolve("vote"));
        assertEquals(2, commitAlone(sole));
    }

    @Test
    void aDamagedLogMayHideTheMembersThatTheProgramNames() throws IOException {
        try (RaftNode<Long> node = BalsaNode.of(0, alone, dir(0)).cluster("node0").bootstrap(true)
            .start(BackupsTest.counter())) {
            Poll.await("a snapshot names the members", () -> node.status().snapshots().index() > 0);
        }
        Files.move(dir(0).resolve("log"), temp.resolve("lost"));
        try (BalsaHost host = BalsaHost.of(0, Loopback.members(3), temp).open()) {
            assertRefused("last copy", host.group("node0").rebuild(true)::open);
            try (OpenNode rebuilt = host.group("node0", Set.of(0, 1, 2)).rebuild(true).open()) {
                assertEquals(OpenNode.Preparation.EMPTIED, rebuilt.preparation());
            }
        }
    }

    @Test
    void aTransportThatLacksAMemberIsRefusedAtTheStart() {
        final Map<Integer, String> members = Loopback.members(2);
        try (OpenNode ofTwo = BalsaNode.of(0, members, dir(0)).bootstrap(true).open();
             OpenNode ofOne = BalsaNode.of(0, alone, dir(1)).bootstrap(true).open()) {
            assertRefused("the transport has no address for it", () -> RaftNode
                .start(RaftConfig.of(0, members.keySet()), ofTwo.storage(), ofOne.transport(), new Counter()));
        }
    }

    @Test
    void theBuffersGoWhereTheyAreToldTo() throws IOException {
        final Path buffers = temp.resolve("buffers");
        try (OpenNode node = BalsaNode.of(0, alone, dir(0)).network(network -> network.directoryBase(buffers)).open()) {
            assertTrue(node.transport().description().contains(buffers.toString()), node.transport().description());
            assertEquals(1, files(buffers).size());
        }
        assertEquals(List.of(), files(buffers));
    }

    private Path dir(int id) {
        return temp.resolve("node" + id);
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static void assertRefused(String why, Runnable attempt) {
        final String message = assertThrows(RaftException.class, attempt::run).getMessage();
        assertTrue(message.contains(why), message);
    }

    private static long commitAlone(BalsaNode description) {
        try (RaftNode<Long> node = description.start(new Counter())) {
            return commit(List.of(node));
        }
    }

    /** Proposes a command to each member in turn until one commits it, and returns how many were applied by then. */
    private static long commit(List<RaftNode<Long>> nodes) {
        return Poll.awaitValue("a leader commits", () -> {
            for (final RaftNode<Long> node : nodes) {
                if (node.propose("x".getBytes(UTF_8), PATIENCE) instanceof Outcome.Committed<Long> done) {
                    return Optional.of(done.reply());
                }
            }
            return Optional.empty();
        });
    }

    /** Replies how many commands there were. */
    private static final class Counter implements StateMachine<Long> {
        private long count;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return ++count;
        }
    }
}
