package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.node.BackupsTest.counter;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotList;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An interrupt, or a lack of descriptors, memory or mappings, harms no member, at whichever disk call it comes. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class ProcessFailuresTest {
    private static final String GROUP = "swept";
    private static final MmapConfig SMALL = new MmapConfig(512 << 10, 512 << 10);
    private static final byte[] ONE = {1};
    private static final int COMMANDS = 6;

    private final Map<Integer, String> members = Loopback.members(1);
    private Path original;
    private Path backup;
    private FailureSweep sweep;
    private Path dir;

    @BeforeEach
    void choosePlaces(@TempDir Path temp) throws IOException {
        original = temp.resolve("original");
        backup = temp.resolve("backup");
        sweep = new FailureSweep(Files.createDirectory(temp.resolve("hooked")).toRealPath());
        dir = sweep.dir().resolve(GROUP);
    }

    private static BalsaNode small(BalsaNode member) {
        return member.log(SMALL).raft(raft -> raft.maxCommandBytes(1 << 10));
    }

    /** Founds the original, with half of its commands in a snapshot and a backup. Returns its last index. */
    private long found(Durability durability) {
        final BalsaNode member = small(BalsaNode.of(0, members, original)).cluster(GROUP).durability(durability);
        try (RaftNode<Long> node = member.bootstrap(true).start(counter())) {
            for (int i = 0; i < COMMANDS; i++) {
                if (i == COMMANDS / 2) {
                    BackupFile.save(node, member, backup, PATIENCE);
                }
                node.submit(ONE, PATIENCE).orElseThrow();
            }
        }
        try (MmapStorage storage = MmapStorage.open(original, SMALL)) {
            return storage.log().lastIndex();
        }
    }

    private void copyOriginal() throws IOException {
        Trees.delete(dir);
        try (Stream<Path> files = Files.walk(original)) {
            for (final Path file : files.toList()) {
                Files.copy(file, Path.of(dir.toString()).resolve(original.relativize(file)));
            }
        }
    }

    private void rebuildOpenAndClose() {
        MmapStorage.rebuildIfDamaged(dir, BalsaNode.idOf(GROUP), 0);
        MmapStorage.open(dir, SMALL).close();
    }

    private void assertNothingIsSetAside() {
        assertFalse(Files.exists(dir.resolve("damaged")));
        assertEquals(SnapshotList.list(original).size(), SnapshotList.list(dir).size());
        assertEquals(MmapStorage.identityOf(original), MmapStorage.identityOf(dir));
    }

    private static byte[] stateIn(Path snapshot) throws IOException {
        try (InputStream state = SnapshotCopy.of(snapshot).open()) {
            return state.readAllBytes();
        }
    }

    @Test
    void aStartKeepsAllCommands() throws Throwable {
        found(Durability.FORCED);
        try (BalsaHost host = BalsaHost.of(0, members, sweep.dir()).open()) {
            sweep.run(this::copyOriginal, () -> small(host.group(GROUP)).rebuild(true).start(counter()).close(), () -> {
                assertNothingIsSetAside();
                try (RaftNode<Long> node = small(host.group(GROUP)).start(counter())) {
                    assertEquals(COMMANDS + 1, node.submit(ONE, PATIENCE).orElseThrow());
                }
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLogWithItsOwnThreadsKeepsEntriesAndVote(Durability durability) throws Throwable {
        final long lastIndex = found(durability);
        sweep.run(this::copyOriginal, this::rebuildOpenAndClose, () -> {
            try (MmapStorage storage = MmapStorage.open(dir, SMALL)) {
                assertEquals(lastIndex, storage.log().lastIndex());
            }
            assertNothingIsSetAside();
        });
    }

    @Test
    void aRebuildKeepsTheVoteAndTheDamagedFiles() throws Throwable {
        found(Durability.FORCED);
        final Path snapshot = Files.writeString(SnapshotList.list(original).getLast().file(), "rotten");
        final Identity rebuilding = MmapStorage.identityOf(original).orElseThrow().with(Standing.REBUILDING);
        sweep.run(this::copyOriginal, this::rebuildOpenAndClose, () -> {
            assertEquals(rebuilding, MmapStorage.identityOf(dir).orElseThrow());
            assertEquals("rotten", Files.readString(dir.resolve("damaged").resolve(original.relativize(snapshot))));
            assertTrue(Files.isDirectory(dir.resolve("damaged/log/run-0000000001")));
        });
    }

    @Test
    void aRestoreMakesAllMembersOrNone() throws Throwable {
        found(Durability.FORCED);
        final Path source = Files.copy(backup, sweep.dir().resolve("backup"));
        final Restore restore = Restore.of(source, Loopback.members(2));
        final Map<Integer, Path> targets = Map.of(0, dir.resolve("existing"), 1, dir.resolve("new"));
        sweep.run(() -> {
            Trees.delete(dir);
            Files.createDirectories(dir.resolve("existing/snapshots"));
        }, () -> restore.into(targets), () -> {
            for (final Path target : targets.values()) {
                assertEquals(List.of(), LogVerify.verify(target));
                assertArrayEquals(stateIn(backup), stateIn(SnapshotList.list(target).getLast().file()));
            }
        });
    }

    @Test
    void aRescueSavesTheWholeLog() throws Throwable {
        final long lastIndex = found(Durability.FORCED);
        copyOriginal();
        final Rescue rescue = Rescue.of(dir).oldMembersAreStopped(true);
        final Path file = sweep.dir().resolve("out/rescued");
        final byte[] state = stateIn(rescue.saveTo(sweep.dir().resolve("undisturbed"), counter()).file());
        sweep.run(() -> {
            Trees.delete(sweep.dir().resolve("out"));
            Files.createDirectory(sweep.dir().resolve("out"));
        }, () -> rescue.saveTo(file, counter()), () -> {
            assertEquals(lastIndex, BackupFile.verify(file).index());
            assertArrayEquals(state, stateIn(file));
            assertNothingIsSetAside();
        });
    }

    @Test
    void aDeletionIsFinishedAndSparesOtherGroups() throws Throwable {
        final AtomicLong generation = new AtomicLong();
        try (BalsaHost host = BalsaHost.of(0, members, sweep.dir()).open()) {
            try (RaftNode<Long> other = small(host.group("other")).bootstrap(true).start(counter())) {
                other.submit(ONE, PATIENCE).orElseThrow();
            }
            final Executable create =
                () -> small(host.group(GROUP)).generation(generation.get()).bootstrap(true).open().close();
            sweep.run(create, () -> host.delete(GROUP, generation.get()), () -> {
                assertTrue(MmapStorage.isEmpty(dir));
                assertTrue(assertThrows(RaftException.class, create).toString().contains("deleted"));
                generation.incrementAndGet();
            });
            try (RaftNode<Long> other = small(host.group("other")).start(counter())) {
                assertEquals(2, other.submit(ONE, PATIENCE).orElseThrow());
            }
        }
    }

    @Test
    void aDamagedListOfMembersIsReportedAndAnUnreadOneEndsTheStart() throws IOException {
        found(Durability.FORCED);
        final Path hooked = new HookedFiles((call, file) -> {
            if (file.endsWith("members") && StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("requireFounders")))) {
                throw new IOException("Too many open files");
            }
        }).hooked(original);
        final Executable start = () -> small(BalsaNode.of(0, members, hooked)).start(counter()).close();
        assertTrue(assertThrows(RaftException.class, start).toString().contains("ulimit -n"));

        final Path file = Files.writeString(original.resolve("members"), "rotten");
        final Logger logger = Logger.getLogger("io.balsa.raft.internal.Startup");
        final List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> lines.add(line.getMessage()));
        try (RaftNode<Long> node = small(BalsaNode.of(0, members, original)).start(counter())) {
            assertEquals(COMMANDS + 1, node.submit(ONE, PATIENCE).orElseThrow());
            Poll.await("the damage is logged", () -> lines.toString().contains(file + " is damaged"));
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void callsOnAnInterruptedThreadNameOnlyTheInterrupt() {
        found(Durability.FORCED);
        final BalsaNode member = small(BalsaNode.of(0, members, original));
        try (RaftNode<Long> node = member.start(counter())) {
            for (final Executable call : List.<Executable>of(NodeAccess.of(node)::openSnapshot,
                () -> BackupFile.verify(backup),
                () -> BackupFile.save(node, member, dir, PATIENCE), () -> LogVerify.verify(original))) {
                Thread.currentThread().interrupt();
                final String line = assertThrows(RaftException.class, call).toString();
                assertTrue(Thread.interrupted(), line);
                assertTrue(line.endsWith("interrupted; try again on a thread that is not interrupted"), line);
            }
        }
    }

    private Path withDamagedInode(String name) {
        return new HookedFiles((call, file) -> {
            if (file.endsWith(name)) {
                throw new IOException("Input/output error");
            }
        }).hooked(original);
    }

    @Test
    void aFailingDeviceIsDamageAndNoEmptyDirectory() {
        found(Durability.FORCED);
        assertThrows(RaftException.class, () -> MmapStorage.isEmpty(withDamagedInode("original")));
        assertThrows(RaftException.class, () -> MmapStorage.identityOf(withDamagedInode("vote")));
        assertEquals(Standing.REBUILDING,
            MmapStorage.rebuildIfDamaged(withDamagedInode("run-0000000001"), BalsaNode.idOf(GROUP), 0).orElseThrow());
    }
}
