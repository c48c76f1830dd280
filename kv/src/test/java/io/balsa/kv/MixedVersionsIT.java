package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.harness.Child;
import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;
import io.balsa.mmap.LogDump;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Processes of an earlier commit, built from the history, and of today's version serve in one group, lead in turn, send
 * each other snapshots, and start on each other's directories. That lasts until the group is upgraded to formats that
 * the earlier commit refuses.
 */
@Tag("processes")
@Timeout(600)
class MixedVersionsIT {
    private static final String[] EAGER = {"--election-timeout", "300ms", "--heartbeat", "50ms"};
    private static final String[] PATIENT = {"--election-timeout", "3s", "--heartbeat", "50ms"};
    private static final String[] SHORT_LOG = {"--log-segment", "16MiB", "--snapshot-every", "0", "--keep-log", "0"};
    private static final int NO_HISTORY = 69;
    private static final int KEYS = 20;
    private static final int PIPELINE = 64;
    /** The nodes compare digests of their states every so many entries. */
    private static final int DIGEST_EVERY = 1_024;

    @TempDir
    private Path dir;
    private Path former;
    private ProcessCluster cluster;
    private final SortedMap<String, String> expected = new TreeMap<>();
    private String session;
    private int sequence;

    private static String lastRelease() throws IOException {
        return Files.readString(Path.of("../.ci/last-release")).strip();
    }

    private void buildTheFormerVersion(String commit) throws IOException, InterruptedException {
        final Path built = Path.of(System.getProperty("balsa.versions", "target"), commit).toAbsolutePath();
        final Exit build = Launch.of("../.ci/formats/build-version", commit, built).variable("JAVA_HOME", Jvm.HOME)
            .variable("JDK_JAVA_OPTIONS", System.getProperty("outer.trust", "")).run();
        assumeTrue(build.status() != NO_HISTORY,
            "this checkout lacks commit " + commit + "; 'git fetch --unshallow' gets it");
        build.expect(0);
        try (Stream<Path> jars = Files.list(built.resolve("source/kv/target"))) {
            former = jars.filter(jar -> jar.toString().endsWith("-all.jar")).findFirst().orElseThrow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"forced", "memory-quorum"})
    @DisplayName("a group goes over node by node and back, with each version leading, is upgraded, and loses nothing")
    void versionsServeInOneGroup(String durability) throws Exception {
        buildTheFormerVersion("f1143fa");
        try (ProcessCluster started = new ProcessCluster(3, dir, "--durability", durability, "--log-segment", "16MiB",
            "--snapshot-every", "0", "--keep-log", "0")) {
            cluster = started;
            cluster.runs(0, former);
            for (int node = 0; node < 3; node++) {
                cluster.start(node, PATIENT);
            }
            open();

            leads(0); // the former version, of which there is one
            rebuild(1);
            leads(1); // today's
            rebuild(0);

            cluster.runs(1, former);
            leads(1); // the former one on a directory of today's
            rebuild(2);
            leads(2); // today's, of which there is one
            rebuild(0);

            cluster.runs(2, former);
            leads(2); // the former one alone
            for (int node = 0; node < 2; node++) {
                cluster.runsTodays(node);
                restart(node, PATIENT);
            }
            elect(2);
            assertNoUpgrade("runs an older program");
            elect(0);
            assertNoUpgrade("the group stays at level 1: node 2 knows level 1 only; start the newest program on all");
            cluster.runsTodays(2);
            restart(2, PATIENT);
            leads(0); // today's alone, on what both wrote

            upgrade();
            leads(1);
            assertFormerRefuses(2);
            rebuild(2);
            assertFormerRefuses(0);
            letFormerRebuild(0);
            leads(0);
        }
    }

    @Test
    void theLastReleasesLinksAnswer() throws Exception {
        assertLinksAnswerEachOther(lastRelease());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fcb8a450", "25bf9b79", "c795d7e9"})
    @DisplayName("former links, also those that connect back, and today's links answer each other")
    void linksAnswerEachOther(String commit) throws Exception {
        assertLinksAnswerEachOther(commit);
    }

    /** Stands apart so that {@code .ci/run} builds only five former versions. */
    @ParameterizedTest
    @ValueSource(strings = {"5df88623", "b8e52cdb", "e4ef2f68", "7d278b01"})
    void theLinksOfOlderReleasesAnswerToo(String commit) throws Exception {
        assertLinksAnswerEachOther(commit);
    }

    private void assertLinksAnswerEachOther(String commit) throws Exception {
        buildTheFormerVersion(commit);
        final Launch launch = Jvm.withFlags(EchoLinks.class).with(dir);
        try (Child todays = launch.errorsTo(Redirect.INHERIT).start();
             Child older = startWithTheFormerJar(launch)) {
            todays.send(older.output().readLine());
            older.send(todays.output().readLine());
            assertEquals("true true", todays.output().readLine() + " " + older.output().readLine());
        }
    }

    private Child startWithTheFormerJar(Launch launch) throws IOException {
        final List<String> withFormerJar = launch.words().stream()
            .map(word -> word.equals(Jvm.CLASS_PATH) ? former + File.pathSeparator + word : word).toList();
        assertNotEquals(launch.words(), withFormerJar);
        return Launch.of(withFormerJar).errorsTo(Redirect.INHERIT).start();
    }

    /** Knows version 1, which counts as version 0 does. */
    private static final class SecondRelease extends CountingMember implements Versioned {
        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
            // There is nothing to migrate.
        }
    }

    @Test
    @DisplayName("1.3.0 blocks a raise by name, can return before it, and is fenced after it")
    void levelNineWithoutVersionsKnowsOnlyVersionZero() throws Exception {
        buildTheFormerVersion("e4ef2f68");
        final int first = FreePorts.neighbours(9);
        final List<String> ports = CountingMember.clientPorts(first);
        final IntFunction<RaftNode<Long>> todays =
            id -> CountingMember.member(id, first, dir).bootstrap(true).foundingVersion(0).start(new SecondRelease());
        final Launch member = Jvm.withFlags(CountingMember.class, Jvm.QUICK_START).with(first, dir);
        try (RaftNode<Long> one = todays.apply(1);
             RaftNode<Long> two = todays.apply(2);
             ClientPort onePort = ClientPort.on(ports.get(1)).serve(one).start();
             ClientPort twoPort = ClientPort.on(ports.get(2)).serve(two).start();
             BalsaClient client = BalsaClient.of(ports).open()) {
            final Admin admin = client.admin();
            final long count;
            try (RaftNode<Long> zero = todays.apply(0)) {
                Poll.await("the group is founded", () -> zero.leadership().level() == Levels.newest());
                count = Poll.awaitValue("a command is committed", () -> admin.handOver(OptionalInt.of(1), PATIENCE)
                    .isEmpty() && one.propose(new byte[1], PATIENCE) instanceof Outcome.Committed<Long> done
                        ? Optional.of(done.reply()) : Optional.empty());
                zero.read(() -> true, PATIENCE);
                zero.takeSnapshot().join();
            }
            try (Child old = startWithTheFormerJar(member)) {
                assertEquals("count " + count, ask(old, "count"));
                for (final int leader : List.of(0, 1)) {
                    Poll.await("the raise is refused", () -> admin.handOver(OptionalInt.of(leader), PATIENCE).isEmpty()
                        && admin.raiseVersion(1, PATIENCE) instanceof ChangeOutcome.Refused(String reason)
                        && reason.contains(": node 0 knows version 0 only; start a release that knows version 1"));
                }
                old.endInput();
                assertEquals(0, old.awaitExit());
            }
            try (RaftNode<Long> zero = todays.apply(0)) {
                Poll.await("the raise is done", () -> zero.raiseVersion(1, PATIENCE) instanceof ChangeOutcome.Done);
            }
            Trees.delete(dir.resolve("member0"));
            try (Child old = startWithTheFormerJar(member)) {
                assertEquals("level 9", ask(old, "level"));
                Poll.await("the leader names it", () -> admin.leaderStatus(PATIENCE).quorumTrouble().orElse("")
                    .contains("node 0 knows version 0 only, and the group is at version 1"));
                assertEquals(0, admin.status(ports.getFirst(), PATIENCE).lastIndex());
            }
            assertEquals(Optional.empty(), onePort.failure().or(twoPort::failure));
        }
    }

    private static String ask(Child member, String line) throws IOException {
        member.send(line);
        return member.output().readLine();
    }

    @Test
    @DisplayName("the former version refuses the directory of a node that is new to its group")
    void aNewcomersDirectoryIsRefused() throws Exception {
        buildTheFormerVersion("f1143fa");
        try (ProcessCluster started = new ProcessCluster(1, dir)) {
            cluster = started;
            MmapStorage.format(cluster.nodeDir(0), new Identity(0xBA15A, 0, 1, Standing.JOINING));
            assertFormerDoesNotStart(0, "vote file with standing 4, which this program does not know");
        }
    }

    @ParameterizedTest(name = "with a cluster key: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("98f7ee6 and today's version exchange large values, snapshots, leadership and directories")
    void levelTwoServesInOneGroup(boolean sealed) throws Exception {
        buildTheFormerVersion("98f7ee6");
        try (ProcessCluster started = new ProcessCluster(3, dir, options(sealed))) {
            cluster = started;
            serveTogether(2);
            upgrade();
            assertFormerRefuses(2); // with the level in the log
            rebuild(1);
            assertFormerRefuses(1); // with the level in a snapshot
        }
    }

    @ParameterizedTest(name = "with a cluster key: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("fcb8a450 and today's version exchange large values, snapshots, leadership and directories")
    void levelFiveServesInOneGroup(boolean sealed) throws Exception {
        assertServesTogetherAndUpgraded("fcb8a450", 5, sealed);
    }

    @ParameterizedTest(name = "{0}, with a cluster key: {1}")
    @CsvSource({"5df88623, false", "5df88623, true", "b8e52cdb, false", "b8e52cdb, true"})
    @DisplayName("releases of level 8 and today's version exchange large values, snapshots, leadership and directories")
    void levelEightServesInOneGroup(String commit, boolean sealed) throws Exception {
        assertServesTogetherAndUpgraded(commit, 8, sealed);
    }

    @ParameterizedTest(name = "{0}, with a cluster key: {1}")
    @CsvSource({"25bf9b79, false", "25bf9b79, true", "c795d7e9, false", "c795d7e9, true"})
    @DisplayName("releases of level 9 and today's version exchange large values, snapshots, leadership and directories")
    void levelNineServesInOneGroup(String commit, boolean sealed) throws Exception {
        assertServesTogetherAndUpgraded(commit, 9, sealed);
    }

    @ParameterizedTest(name = "{0}, with a cluster key: {1}")
    @CsvSource({"e4ef2f68, false", "e4ef2f68, true", "7d278b01, false", "7d278b01, true"})
    @DisplayName("older releases and today's version exchange large values, snapshots, leadership and directories")
    void anOlderReleaseServesInOneGroup(String commit, boolean sealed) throws Exception {
        assertServesTogetherAndUpgraded(commit, 9, sealed);
    }

    @ParameterizedTest(name = "with a cluster key: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("the last release and today's version exchange large values, snapshots, leadership and directories")
    void theLastReleaseServesInOneGroup(boolean sealed) throws Exception {
        assertServesTogetherAndUpgraded(lastRelease(), 9, sealed);
    }

    private void assertServesTogetherAndUpgraded(String commit, int level, boolean sealed) throws Exception {
        buildTheFormerVersion(commit);
        try (ProcessCluster started = new ProcessCluster(3, dir, options(sealed))) {
            cluster = started;
            serveTogether(level);
            upgrade();
            writeThroughAll(0);
        }
    }

    @Test
    @DisplayName("at level 5, fcb8a450 finds all data in directories in which today's version was killed under load")
    void aKilledGroupReturnsToTheFormerVersion() throws Exception {
        assertKilledGroupReturns("fcb8a450", 5);
    }

    @ParameterizedTest
    @CsvSource({"5df88623, 8", "b8e52cdb, 8", "25bf9b79, 9", "e4ef2f68, 9", "7d278b01, 9", "c795d7e9, 9"})
    @DisplayName("at its level, a release finds all data in directories in which today's version was killed under load")
    void aKilledGroupReturnsToARelease(String commit, int level) throws Exception {
        assertKilledGroupReturns(commit, level);
    }

    @Test
    @DisplayName("the last release finds all data in directories in which today's version was killed under load")
    void theLastReleaseTakesAKilledGroupBack() throws Exception {
        assertKilledGroupReturns(lastRelease(), 9);
    }

    private void assertKilledGroupReturns(String commit, int level) throws Exception {
        buildTheFormerVersion(commit);
        try (ProcessCluster started = new ProcessCluster(3, dir, SHORT_LOG)) {
            cluster = started;
            runTodaysAtLevel(level);
            compactAllLogs(0);
            writeThroughAll(0);

            final FutureTask<Long> load = new FutureTask<>(() -> pushUntilTheNodeDies(0));
            final long loaded = cluster.awaitNumber(0, "lastIndex", 1, PATIENCE) + 5_000;
            Thread.ofPlatform().daemon().start(load);
            final long[] durable = new long[3];
            for (final int node : List.of(1, 0, 2)) { // a follower and the leader die while they write
                durable[node] = cluster.awaitNumber(node, "durableIndex", loaded, PATIENCE);
                cluster.kill(node);
            }
            final long acknowledged = load.get();

            for (int node = 0; node < 3; node++) { // alone, so that all it has comes from its own directory
                cluster.runs(node, former);
                cluster.start(node, PATIENT);
                cluster.awaitNumber(node, "lastIndex", durable[node], PATIENCE);
                cluster.awaitText(node, "\"standing\":\"voter\"", PATIENCE);
                cluster.kill(node);
            }
            for (int node = 0; node < 3; node++) {
                cluster.start(node, PATIENT);
            }
            final int leader = cluster.awaitLeader(PATIENCE).node();
            assertPushed(acknowledged);
            writeThroughAll(leader);
        }
    }

    @Test
    @DisplayName("above level 5, every older version refuses a stopped or killed directory, and changes no byte of it")
    void anUpgradedDirectoryIsRefusedUnchanged() throws Exception {
        assumeTrue(Levels.newest() > 5, "fcb8a450 knows the newest level");
        final SortedMap<String, Path> older = new TreeMap<>();
        for (final String commit : List.of("f1143fa", "98f7ee6", "fcb8a450")) {
            buildTheFormerVersion(commit);
            older.put(commit, former);
        }
        try (ProcessCluster started = new ProcessCluster(3, dir, SHORT_LOG)) {
            cluster = started;
            runTodaysAtLevel(5);
            writeThroughAll(0);
            upgrade();
            writeThroughAll(0);
            assertAllRefuse(older, "with both levels in one segment");

            compactAllLogs(0);
            compactAllLogs(0); // the log rolls into what the first compaction has freed
            writeThroughAll(0);
            assertAllRefuse(older, "with a snapshot and a compacted log");
        }
    }

    @Test
    @DisplayName("above level 8, b8e52cdb refuses a directory, which keeps its entries and its standing")
    void aReleaseRefusesAnUpgradedDirectory() throws Exception {
        buildTheFormerVersion("b8e52cdb");
        try (ProcessCluster started = new ProcessCluster(3, dir, SHORT_LOG)) {
            cluster = started;
            runTodaysAtLevel(8);
            upgrade();
            writeThroughAll(0);
            assertReleaseRefuses(1);
            compactAllLogs(0);
            writeThroughAll(0);
            assertReleaseRefuses(2);
        }
    }

    /** The release knows the log's format, so it opens and closes the log before it meets the level. */
    private void assertReleaseRefuses(int node) throws Exception {
        final long durable = cluster.awaitNumber(node, "durableIndex", 1, PATIENCE);
        for (int each = 0; each < 3; each++) { // so that all the node has comes from its own directory
            cluster.kill(each);
        }
        for (final String[] options : List.of(new String[0], new String[] {"--rebuild"})) {
            final String said = assertTimeoutPreemptively(PATIENCE, () -> refusalOfFormer(node, options));
            assertTrue(said.contains("start the program"), said);
        }
        cluster.runsTodays(node);
        cluster.start(node, PATIENT);
        cluster.awaitNumber(node, "lastIndex", durable, PATIENCE);
        cluster.awaitText(node, "\"standing\":\"voter\"", PATIENCE);
        cluster.start((node + 1) % 3, PATIENT);
        cluster.start((node + 2) % 3, PATIENT);
        cluster.awaitLeader(PATIENCE);
        handOver(0);
        writeThroughAll(0);
    }

    /** Tries each version on the directory of a follower that was stopped, and of one that was killed. */
    private void assertAllRefuse(SortedMap<String, Path> versions, String state) throws Exception {
        for (final int node : List.of(1, 2)) {
            final boolean killed = node == 2;
            if (killed) {
                cluster.kill(node);
            } else {
                cluster.stop(node);
            }
            final SortedMap<Path, String> before = digests(node);
            for (final Map.Entry<String, Path> version : versions.entrySet()) {
                final String what = version.getKey() + " on a " + (killed ? "killed" : "stopped") + " node " + state;
                former = version.getValue();
                for (final String[] options : List.of(new String[0], new String[] {"--rebuild"})) {
                    final String said =
                        assertTimeoutPreemptively(PATIENCE, () -> refusalOfFormer(node, options), what + " runs");
                    assertTrue(said.contains("start the program"), what + ": " + said);
                    assertEquals(before, digests(node), what);
                }
            }
            assertServesAgain(node);
        }
    }

    private SortedMap<Path, String> digests(int node) throws IOException, NoSuchAlgorithmException {
        final SortedMap<Path, String> digests = new TreeMap<>();
        try (Stream<Path> files = Files.walk(cluster.nodeDir(node))) {
            for (final Path file : files.toList()) {
                digests.put(cluster.nodeDir(node).relativize(file), Files.isDirectory(file) ? "folder"
                    : HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file))));
            }
        }
        return digests;
    }

    /** Appends 0, 1, 2 and so on to a list, many at a time. Returns how many were acknowledged. */
    private long pushUntilTheNodeDies(int node) {
        long acknowledged = 0;
        try (RespSocket client = new RespSocket(cluster.respPort(node))) {
            while (true) {
                for (int i = 0; i < PIPELINE; i++) {
                    client.add("RPUSH", "load", "" + (acknowledged + i));
                }
                client.send();
                for (int i = 0; i < PIPELINE; i++) {
                    final Object reply = client.read();
                    if (reply.equals("closed")) {
                        return acknowledged;
                    }
                    assertEquals(++acknowledged, reply);
                }
            }
        } catch (IOException died) {
            return acknowledged;
        }
    }

    private void assertPushed(long acknowledged) throws IOException {
        assertTrue(acknowledged > 0);
        try (RespSocket client = new RespSocket(cluster.respPort(0))) {
            assertEquals(LongStream.range(0, acknowledged).mapToObj(Long::toString).toList(),
                client.ask("LRANGE", "load", "0", "" + (acknowledged - 1)));
            assertEquals(1L, client.ask("DEL", "load"));
        }
    }

    private String[] options(boolean sealed) {
        final List<String> options = new ArrayList<>(List.of(SHORT_LOG));
        if (sealed) {
            ClusterKey.generate().write(dir.resolve("key"));
            options.addAll(List.of("--cluster-key-file", dir.resolve("key").toString()));
        }
        return options.toArray(String[]::new);
    }

    /** Node 0 runs the former version, so the group rises only to that version's level. */
    private void foundWithTheFormerVersion(int level) throws IOException {
        cluster.runs(0, former);
        for (int node = 0; node < 3; node++) {
            cluster.start(node, PATIENT);
        }
        for (int node = 0; node < 3; node++) {
            assertEquals(level, cluster.awaitNumber(node, "level", level, PATIENCE));
        }
        open();
    }

    /** Has the former version found the group. Ends with today's version on all nodes, and node 0 as the leader. */
    private void runTodaysAtLevel(int level) throws Exception {
        foundWithTheFormerVersion(level);
        cluster.runsTodays(0);
        restart(0, PATIENT);
        handOver(0);
    }

    /** Ends with today's version on all nodes, and node 0 as the leader. */
    private void serveTogether(int level) throws Exception {
        foundWithTheFormerVersion(level);
        leadsAndRebuilds(0, 1); // the former version, of which there is one
        assertSuppliesScripts(2, 0);

        cluster.runs(2, former);
        restart(2, PATIENT); // on a directory of today's
        leadsAndRebuilds(1, 2); // today's, of which there is one

        handOver(2);
        cluster.runsTodays(0);
        restart(0, PATIENT); // on a directory of the former version
        writeThroughAll(2);

        cluster.runsTodays(2);
        restart(2, PATIENT);
        handOver(0);
        assertEquals(level, cluster.awaitNumber(0, "level", level, PATIENCE), "nobody has asked for more");
    }

    /** Checks that a follower's script runs at a leader that has lost it, in a pipeline and in a transaction. */
    private void assertSuppliesScripts(int follower, int leader) throws IOException {
        try (RespSocket client = new RespSocket(cluster.respPort(follower));
             RespSocket atLeader = new RespSocket(cluster.respPort(leader))) {
            final String sha = client.ask("SCRIPT", "LOAD", "return redis.call('incr', 'runs')").toString();
            assertEquals("+OK", atLeader.ask("SCRIPT", "FLUSH"));
            client.add("EVALSHA", sha, "0").add("INCR", "runs").add("EVALSHA", sha, "0").send();
            assertEquals(List.of(1L, 2L, 3L), client.read(3));
            assertEquals("+OK", atLeader.ask("SCRIPT", "FLUSH"));
            client.add("MULTI").add("EVALSHA", sha, "0").add("EVALSHA", sha, "0").add("EXEC").send();
            assertEquals(List.of(4L, 5L), client.read(4).getLast());
            expected.put("runs", "5");
        }
    }

    private void leadsAndRebuilds(int leader, int follower) throws Exception {
        handOver(leader);
        final ProcessCluster.Leader before = cluster.awaitLeader(PATIENCE);
        final Random random = new Random(leader);
        for (int node = 0; node < 3; node++) {
            try (RespSocket client = new RespSocket(cluster.respPort(node))) {
                for (final int length : List.of(1_200, 1_400, 2_000, 70_000, 1 << 20)) {
                    final byte[] bytes = new byte[length / 2];
                    random.nextBytes(bytes);
                    final String key = length + "-via-" + node;
                    expected.put(key, HexFormat.of().formatHex(bytes));
                    assertEquals("+OK", client.ask("SET", key, expected.get(key)));
                }
            }
        }
        writeThroughAll(leader);
        rebuild(follower);
        for (int node = 0; node < 3; node++) {
            try (RespSocket client = new RespSocket(cluster.respPort(node))) {
                assertEquals("+OK", client.ask("READONLY")); // from the state of this node
                assertHolds(node, client);
            }
        }
        assertEquals(before, cluster.awaitLeader(PATIENCE), "it has sent the snapshot, in the same term");
    }

    private void handOver(int wanted) throws Exception {
        final Exit moved = cluster.run("leader", "move", "" + wanted, "--cluster", respAddresses());
        assertEquals(ExitStatus.OK, moved.status(), moved::output);
    }

    private void assertNoUpgrade(String reason) throws Exception {
        final Exit refused = cluster.run("member", "upgrade", "--cluster", respAddresses());
        assertTrue(refused.status() == ExitStatus.USAGE && refused.output().contains(reason)
            && refused.output().lines().count() == 1, refused.toString());
    }

    private void upgrade() throws Exception {
        final Exit done = cluster.run("member", "upgrade", "--cluster", respAddresses());
        assertTrue(done.status() == ExitStatus.OK && done.output().endsWith("level " + Levels.newest() + "\n"),
            done.toString());
        cluster.awaitNewestLevel(PATIENCE);
    }

    /** It would lose what it cannot read. It must say so, and leave the directory as whole as it was. */
    private void assertFormerRefuses(int node) throws Exception {
        cluster.kill(node);
        final List<String> before = records(node);
        assertFormerDoesNotStart(node, "vote file of version 2, this program reads version 1");
        assertEquals(before, records(node));
        assertServesAgain(node);
    }

    private void assertServesAgain(int node) throws Exception {
        for (final String part : List.of("log", "snapshot")) {
            final Exit verified = cluster.run(part, "verify", cluster.nodeDir(node).toString());
            assertEquals(ExitStatus.OK, verified.status(), verified::output);
        }
        cluster.runsTodays(node);
        start(node, PATIENT);
        assertHolds(node);
    }

    private void assertFormerDoesNotStart(int node, String reason) throws Exception {
        final String said = refusalOfFormer(node);
        assertTrue(said.contains(reason) && said.contains("; start the program that wrote it"), said);
    }

    private String refusalOfFormer(int node, String... options) throws Exception {
        cluster.runs(node, former);
        cluster.start(node, Stream.concat(Stream.of(options), Stream.of(PATIENT)).toArray(String[]::new));
        assertEquals(ExitStatus.FAILED, cluster.awaitExit(node));
        return cluster.lastMessage(node);
    }

    /** It rebuilds a wiped directory, is sent nothing, and the others serve on. */
    private void letFormerRebuild(int node) throws Exception {
        wipe(node);
        cluster.runs(node, former);
        cluster.start(node, Stream.concat(Stream.of("--rebuild"), Stream.of(PATIENT)).toArray(String[]::new));
        cluster.awaitText(node, "\"standing\":\"vote_lost\"", PATIENCE);
        final int other = (node + 1) % 3;
        try (RespSocket client = new RespSocket(cluster.respPort(other))) {
            write(client, "beside-a-former-one");
        }
        assertHolds(other);
        assertTrue(cluster.status(node).orElseThrow().contains("\"lastIndex\":0"), "it was sent what it cannot read");
        cluster.runsTodays(node);
        restart(node, PATIENT);
        assertHolds(node);
    }

    private List<String> records(int node) {
        final List<String> lines = new ArrayList<>();
        LogDump.dump(cluster.nodeDir(node), lines::add);
        return lines;
    }

    private String respAddresses() {
        return String.join(",", cluster.respAddresses());
    }

    private void open() throws IOException {
        cluster.awaitLeader(PATIENCE);
        try (RespSocket client = new RespSocket(cluster.respPort(0))) {
            session = client.ask("BALSA.OPEN").toString();
        }
    }

    private void elect(int wanted) throws Exception {
        // An election on a crash hint would ignore the timeouts. One voter without hints prevents it.
        final Stream<String> noHints = cluster.isTodays(wanted) ? Stream.of("--no-crash-hints") : Stream.empty();
        restart(wanted, Stream.concat(noHints, Stream.of(EAGER)).toArray(String[]::new));
        int leader = cluster.awaitLeader(PATIENCE).node();
        while (leader != wanted) { // it asks for votes long before the others
            restart(leader, PATIENT);
            leader = cluster.awaitLeader(PATIENCE).node();
        }
    }

    /** Restarts a node, has it lead, and writes and reads through every node. */
    private void leads(int wanted) throws Exception {
        elect(wanted);
        writeThroughAll(wanted);
        restart(wanted, PATIENT);
    }

    private void writeThroughAll(int wanted) throws IOException {
        final long nextDigest =
            (cluster.awaitNumber(wanted, "lastIndex", 1, PATIENCE) / DIGEST_EVERY + 1) * DIGEST_EVERY;
        for (int node = 0; node < 3; node++) {
            try (RespSocket client = new RespSocket(cluster.respPort(node))) {
                write(client, "led-by-" + wanted + "-via-" + node + "-" + expected.size());
            }
        }
        for (int node = 0; node < 3; node++) {
            cluster.awaitCaughtUp(node, PATIENCE);
            assertHolds(node);
        }
        cluster.awaitNumber(wanted, "agreedIndex", nextDigest, PATIENCE);
        cluster.awaitText(wanted, "\"mismatch\":null", PATIENCE);
        assertEquals(wanted, cluster.awaitLeader(PATIENCE).node(), "it has led all the time");
    }

    private void write(RespSocket client, String name) throws IOException {
        for (int i = 0; i < DIGEST_EVERY / 2; i++) {
            client.add("SET", name + "/" + i % KEYS, "value " + i);
            expected.put(name + "/" + i % KEYS, "value " + i);
        }
        client.send();
        assertEquals(Collections.nCopies(DIGEST_EVERY / 2, "+OK"), client.read(DIGEST_EVERY / 2));
        sequence++;
        final String[] once = {"BALSA.DO", session, "" + sequence, "" + (sequence - 1), "INCRBY", "sum", "1"};
        assertEquals((long) sequence, client.ask(once));
        assertEquals((long) sequence, client.ask(once), "not executed again");
        expected.put("sum", "" + sequence);
    }

    private void assertHolds(int node) throws IOException {
        try (RespSocket client = new RespSocket(cluster.respPort(node))) {
            assertHolds(node, client);
        }
    }

    private void assertHolds(int node, RespSocket client) throws IOException {
        assertEquals(List.copyOf(expected.keySet()), ((List<?>) client.ask("KEYS", "*")).stream()
            .map(Object::toString).filter(key -> !key.equals("zeros")).sorted().toList(), "node " + node);
        for (final String key : expected.keySet()) {
            assertTrue(expected.get(key).equals(client.ask("GET", key)), () -> key + " differs at node " + node);
        }
    }

    /** Writes more than a segment through a node, and has all nodes take a snapshot. */
    private void compactAllLogs(int node) throws IOException {
        try (RespSocket client = new RespSocket(cluster.respPort(node))) {
            final String zeros = "\0".repeat(1 << 20);
            for (int i = 0; i < 20; i++) {
                assertEquals("+OK", client.ask("SET", "zeros", zeros));
            }
        }
        for (int other = 0; other < 3; other++) {
            cluster.awaitCaughtUp(other, PATIENCE);
            try (RespSocket client = new RespSocket(cluster.respPort(other))) {
                assertEquals("+OK", client.ask("SAVE"));
            }
            cluster.awaitNumber(other, "firstIndex", 2, PATIENCE);
        }
    }

    /** Empties a node's directory where the others' logs do not reach back: whoever leads sends a snapshot. */
    private void rebuild(int node) throws Exception {
        compactAllLogs(node);
        wipe(node);
        start(node, Stream.concat(Stream.of("--rebuild"), Stream.of(PATIENT)).toArray(String[]::new));
        assertTrue(cluster.awaitNumber(node, "snapshotsInstalled", 1, PATIENCE) >= 1);
        assertHolds(node);
    }

    private void wipe(int node) throws Exception {
        cluster.kill(node);
        try (Stream<Path> files = Files.walk(cluster.nodeDir(node))) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        Files.createDirectories(cluster.nodeDir(node));
    }

    private void restart(int node, String... options) throws Exception {
        cluster.kill(node);
        start(node, options);
    }

    private void start(int node, String... options) throws Exception {
        cluster.start(node, options);
        cluster.awaitText(node, "\"standing\":\"voter\"", PATIENCE);
        cluster.awaitCaughtUp(node, PATIENCE);
    }
}
