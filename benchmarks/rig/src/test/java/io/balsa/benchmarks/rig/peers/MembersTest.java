package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.CatchUp;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks how the rig sets up and calls its members. */
final class MembersTest {
    private static final long TRIM_NS = TimeUnit.MILLISECONDS.toNanos(300);

    @Test
    void aSettingReachesANodeProcess() {
        final Setting setting =
            new Setting(Path.of("disk"), Path.of("memory"), true, Setting.Kills.DEFAULT_TIMEOUTS, false, TRIM_NS, 7);
        assertEquals(setting, Setting.parse(setting.arguments()));
        assertEquals(Setting.ARGUMENTS, setting.arguments().size());
    }

    @Test
    void allTermsAreReadBeforeTheFirstMemberIsClosed() {
        final List<String> calls = new ArrayList<>();
        final Member member = (Member) Proxy.newProxyInstance(Member.class.getClassLoader(),
            new Class<?>[] {Member.class}, (proxy, method, arguments) -> calls.add(method.getName()));
        MembersInJvm.close(List.of(member, member));
        assertEquals(List.of("reportNewTerms", "reportNewTerms", "close", "close"), calls);
    }

    @Test
    void snapshotsFallDueByMeasuredTimeAlone(@TempDir Path dir) {
        final Setting setting = new Setting(dir, dir, true, Setting.Kills.NONE, false, 600, 0);
        final Board ofCaller = new Board(setting);
        final Board ofNode = new Board(setting);
        ofCaller.stopClock(1_200);
        assertEquals(1_200, ofNode.clockNs(9_000));
        ofCaller.startClock(9_000);
        assertEquals(1_500, ofNode.clockNs(9_300));
        assertEquals(List.of(1_900L, 2_100L, 1_700L),
            Stream.of(0, 1, 2).map(id -> SnapshotRequests.dueAfter(1_500, id, 600)).toList());
    }

    @ParameterizedTest
    @Tag("slow")
    @EnumSource(names = {"STREAM", "JGROUPS"})
    void aStoppedFollowerFailsTheSampleThatTheOthersAnswer(Contender system, @TempDir Path dir) throws Exception {
        OwnPorts.claim();
        final Setting setting = new Setting(dir, dir, true, Setting.Kills.NONE, false, 0, 0);
        try (MembersInJvm group = new MembersInJvm(system, setting)) {
            final Board board = new Board(setting);
            final Caller caller = new Caller(group);
            final Callable<?> write = () -> caller.closedLoop(caller.writes(Command.some(1, 64)), 1, 1);
            group.start(caller);
            caller.writeOnce(Command.some(50, 64), 8);
            new CatchUp(() -> board.applied(1), write, System::nanoTime).await();
            assertTrue(Arrays.stream(board.applied(1)[0]).allMatch(count -> count >= 50));

            group.follower().close();
            caller.writeOnce(Command.some(50, 64), 8);
            final AtomicInteger seconds = new AtomicInteger();
            final CatchUp stuck =
                new CatchUp(() -> board.applied(1), write, () -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));
            final String refusal = assertThrows(IllegalStateException.class, stuck::await).getMessage();
            assertTrue(refusal.contains("the sample does not count"), refusal);
        }
    }

    @Test
    @Tag("system")
    void thePeerIsNotCalledBeforeItsLastMemberHasJoined(@TempDir Path dir) throws Exception {
        OwnPorts.claim();
        final Setting setting = new Setting(dir, dir, true, Setting.Kills.NONE, false, 0, 0);
        final Gate answers = new Gate(false);
        try (JgroupsMember first = new JgroupsMember(0, setting, answers);
             JgroupsMember second = new JgroupsMember(1, setting, answers)) {
            Poll.await("two members commit", () -> commits(first));
            assertFalse(first.leads() || second.leads());
            try (JgroupsMember third = new JgroupsMember(2, setting, answers)) {
                assertTrue(first.leads() || second.leads() || third.leads());
            }
        }
    }

    private static boolean commits(JgroupsMember member) {
        try {
            return member.set(Command.some(1, 64)[0].bytes()).handle((reply, failure) -> failure == null).join();
        } catch (IllegalStateException noLeader) {
            return false;
        }
    }

    @Test
    void theTypedPeerAppliesAndRestoresBalsasRecords() throws IOException {
        final Command command = Command.all(64)[5];
        final byte[] encoded = TypedJgroupsMember.encode(command);
        final TypedJgroupsMember.Replica first = new TypedJgroupsMember.Replica(new TypedMap());
        first.apply(encoded, 0, encoded.length, false);
        final byte[] shifted = ByteBuffer.allocate(encoded.length + 3).put(2, encoded).array();
        assertEquals(2, ByteBuffer.wrap(first.apply(shifted, 2, encoded.length, true)).getLong());

        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        first.writeContentTo(new DataOutputStream(state));
        final TypedJgroupsMember.Replica second = new TypedJgroupsMember.Replica(new TypedMap());
        second.readContentFrom(new DataInputStream(new ByteArrayInputStream(state.toByteArray())));
        assertEquals(new TypedMap.State(Map.of(5L, TypedMap.put(command).value()), 2), second.map().snapshot());
    }

    @Test
    @Tag("system")
    void anOwnNetworkHasTheMtuAndTheAddress() throws Exception {
        final Optional<String> obstacle = OwnNetwork.obstacle(1500);
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        final String device =
            Launch.of(OwnNetwork.around(List.of("ip", "address", "show", "lo"), 1500)).run().expect(0).output();
        assertTrue(device.contains(" mtu 1500 ") && device.contains("inet 198.18.0.1/"), device);
    }

    @Test
    @Tag("system")
    void aFailedSnapshotFailsTheRun(@TempDir Path dir) throws Exception {
        final Setting setting = new Setting(dir, dir, true, Setting.Kills.NONE, false, TRIM_NS, 0);
        SnapshotRequests.make(setting, TRIM_NS);
        SnapshotRequests.requireServed(setting);
        SnapshotRequests.follow(0, setting, () -> {
            throw new IOException("planted");
        });
        Poll.await("the failure is noted", () -> Files.exists(dir.resolve("snapshots-failed")));
        assertThrows(IllegalStateException.class, () -> SnapshotRequests.requireServed(setting));
    }

    @Test
    @Tag("slow")
    void aTypedStreamIsAnsweredWhileEveryMemberTakesSnapshots(@TempDir Path disk, @TempDir Path memory)
        throws Exception {
        OwnPorts.claim();
        final Setting setting = new Setting(disk, memory, true, Setting.Kills.NONE, false, TRIM_NS, 0);
        try (Subject subject = Contender.STREAM.subject(Layout.JVM, setting)) {
            final Caller caller = new Caller(subject);
            subject.start(caller);
            assertTrue(subject.blockingWrite().isEmpty());
            SnapshotRequests.make(setting, TRIM_NS);
            caller.writeOnce(Command.all(64), 64);
            Poll.await("each member has a snapshot", () -> allHaveSnapshots(disk));
            SnapshotRequests.withdraw(setting);
        }
    }

    private static boolean allHaveSnapshots(Path disk) {
        try (Stream<Path> files = Files.walk(disk)) {
            return files.filter(file -> file.toString().endsWith(".snapshot")).map(Path::getParent).distinct()
                .count() == Subject.NODES;
        } catch (IOException | UncheckedIOException renamedMeanwhile) {
            return false;
        }
    }
}
