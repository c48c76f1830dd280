package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how the rig sets up and calls its members. */
final class MembersTest {
    private static final long TRIM_NS = TimeUnit.MILLISECONDS.toNanos(300);

    @Test
    void aSettingReachesANodeProcess() {
        final Setting setting = new Setting(Path.of("disk"), Path.of("memory"), true, false, false, TRIM_NS, 7);
        assertEquals(setting, Setting.parse(setting.arguments()));
        assertEquals(Setting.ARGUMENTS, setting.arguments().size());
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
        final Setting setting = new Setting(dir, dir, true, false, false, TRIM_NS, 0);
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
        final Setting setting = new Setting(disk, memory, true, false, false, TRIM_NS, 0);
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
