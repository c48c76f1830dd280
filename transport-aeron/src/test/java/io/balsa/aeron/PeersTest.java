package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.raft.spi.Transport;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers that come, move and go while a node runs. */
@Tag("system")
class PeersTest {
    private static final String ELSEWHERE = "127.0.0.3";

    @TempDir
    private Path directory;

    private Group start(int count) {
        return start(count, new TestClock());
    }

    private Group start(int count, EmbeddedAeron.Tuning tuning) {
        return Group.start(count, directory, config -> config.withDirectoryBase(directory).withProfile(Profile.SMALL),
            tuning);
    }

    private static void locate(Group group, int peer) {
        final String address = group.node(peer).addressOf(peer);
        for (int id = 0; id < peer; id++) {
            assertTrue(group.node(id).locate(peer, address));
        }
    }

    @Test
    void aThirdNodeJoinsTwoRunningOnes() {
        try (Group group = start(2)) {
            group.connect();
            group.join("127.0.0.1");
            locate(group, 2);
            group.connect();
            assertEquals(0, group.node(0).counters().reopened());
        }
    }

    @Test
    void aLoneNodeBecomesAGroupOfThree() {
        try (Group group = start(1)) {
            for (int id = 1; id < 3; id++) {
                group.join("127.0.0.1");
                locate(group, id);
                group.connect();
            }
        }
    }

    private Path filesOf(Group group, int id) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> path.toString().endsWith("-" + group.members.get(id).port())).findFirst()
                .orElseThrow();
        }
    }

    @Test
    void whatAForgottenPeerTookIsGivenBack() throws IOException {
        try (Group group = start(3)) {
            group.connect(Transport.SNAPSHOT);
            final Path logs = filesOf(group, 0).resolve("driver/publications");
            assertEquals(4, files(logs), "two for each peer");
            final String address = group.node(0).addressOf(2);
            group.node(0).forget(2);
            group.turnUntil("its logs are gone", () -> files(logs) == 2);

            assertTrue(group.node(0).locate(2, address));
            group.node(0).forget(2); // before there is a log
            group.turnFor(300);
            group.turnUntil("no log stays", () -> files(logs) == 2);

            assertTrue(group.node(0).locate(2, address));
            group.connect(Transport.SNAPSHOT);
            assertEquals(4, files(logs));
        }
    }

    @Test
    void aStrangerWithTheIdOfAPeerIsReachedAndLeavesNothingBehind() throws IOException {
        try (Group group = start(2)) {
            group.connect();
            group.join("127.0.0.1");
            final Path logs = filesOf(group, 0).resolve("driver/publications");
            final long logsBefore = files(logs);
            final String peerAddress = group.node(0).addressOf(1);
            final long heardByPeer = group.heard[1];
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
            group.node(0).offerAt(1, group.node(2).addressOf(2), frame, 0, frame.capacity());
            group.turnUntil("the stranger hears", () -> group.heard[2] > 0);
            assertEquals(peerAddress, group.node(0).addressOf(1));
            assertEquals(heardByPeer, group.heard[1]);
            group.turnUntil("its log is gone", () -> files(logs) == logsBefore);
        }
    }

    /** As systemd does with all that a user has in shared memory, when that user logs out. */
    @Test
    @Tag("slow")
    void aNewcomerIsHeardAfterTheFoldersWereRemoved() throws IOException {
        try (Group group = start(2)) {
            group.connect();
            for (int id = 0; id < 2; id++) {
                IoUtil.delete(filesOf(group, id).toFile(), false);
            }
            group.join("127.0.0.1");
            locate(group, 2);
            group.connect(Transport.SNAPSHOT);
            assertEquals(PosixFilePermissions.fromString("rwx------"),
                Files.getPosixFilePermissions(filesOf(group, 0)));
        }
    }

    @Test
    void aNameThatMeansTheSameAddressChangesNothing() {
        try (Group group = start(2)) {
            group.connect();
            assertTrue(group.node(0).locate(1, "localhost:" + group.members.get(1).port()));
            group.connect();
            group.turnFor(600); // two looks after the peers
            assertEquals(0, group.node(0).counters().reopened());
            assertEquals("localhost:" + group.members.get(1).port(), group.node(0).addressOf(1));
        }
    }

    @Test
    void theNameOfANewcomerIsAskedForOnAnotherThread() {
        final AtomicReference<Thread> asked = new AtomicReference<>();
        final AddressLookup.NameService names = host -> {
            if (host.equals("newcomer.test")) {
                asked.set(Thread.currentThread());
                return InetAddress.getLoopbackAddress();
            }
            return InetAddress.getByName(host);
        };
        final Map<Integer, Endpoint> members = Loopback.members(2);
        final Map<Integer, Endpoint> alone = Map.of(0, members.get(0));
        try (AeronTransport a = AeronTransport.open(inDirectory(Loopback.config(0, alone, directory)), names,
            EmbeddedAeron.Tuning.NONE);
             AeronTransport b = AeronTransport.open(inDirectory(Loopback.config(1, members, directory)))) {
            assertTrue(a.locate(1, "newcomer.test:" + members.get(1).port()));
            Group.awaitHeard(a, b, Transport.CONTROL, () -> {});
            assertFalse(asked.get() == Thread.currentThread(), "the loop asked a name server");
        }
    }

    /** A group that began on one host sends datagrams there which no other network carries. */
    @Test
    void aNewcomerOnAnotherHostIsSentShortDatagrams() throws IOException {
        try (Group group = start(2, new TwoHosts())) {
            group.connect();
            final Path logs = filesOf(group, 0).resolve("driver/publications");
            assertFalse(longestDatagrams(logs).contains(1216), "all are on this host");
            group.join(ELSEWHERE);
            locate(group, 2);
            group.connect(Transport.SNAPSHOT);
            assertEquals(2, Collections.frequency(longestDatagrams(logs), 1216));
            final AeronTransport sender = group.node(0);
            final AeronTransport receiver = group.node(2);
            for (int stream = 0; stream < Transport.SNAPSHOT; stream++) {
                final int length = sender.maxFrameLength(stream);
                assertEquals(Transport.ACCEPTED,
                    sender.offer(2, stream, new UnsafeBuffer(new byte[length]), 0, length));
                final int[] heard = {0};
                Group.turnUntil("node 2 hears stream " + stream, () -> heard[0] > 0, () -> {
                    sender.doWork();
                    receiver.doWork();
                    receiver.poll((buffer, offset, frameLength) -> heard[0] = frameLength, 1);
                });
                assertEquals(length, heard[0]);
            }
        }
    }

    @Test
    void aNewcomerWithoutRoomForItsBuffersIsTriedAgainAndHoldsUpNobody() throws IOException {
        try (Group group = start(2)) {
            group.connect();
            final Path node = filesOf(group, 0).resolve("driver");
            Files.move(node.resolve("publications"), node.resolve("away"));
            Files.createFile(node.resolve("publications")); // the node would make a missing folder again
            group.join("127.0.0.1");
            locate(group, 2);
            group.turnUntil("it is refused", () -> group.node(0).counters().errors() > 0);
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
            assertEquals(Transport.NOT_CONNECTED, group.node(0).offer(2, Transport.CONTROL, frame, 0, 64));
            assertEquals(Transport.ACCEPTED, group.node(0).offer(1, Transport.CONTROL, frame, 0, 64));
            Files.delete(node.resolve("publications"));
            Files.move(node.resolve("away"), node.resolve("publications"));
            group.connect();
        }
    }

    private AeronConfig inDirectory(AeronConfig config) {
        return config.withDirectoryBase(directory).withProfile(Profile.SMALL);
    }

    /** Of each publication; Aeron notes it behind the terms. */
    private static List<Integer> longestDatagrams(Path logs) throws IOException {
        final List<Integer> lengths = new ArrayList<>();
        for (final String name : logs.toFile().list()) {
            final byte[] log = Files.readAllBytes(logs.resolve(name));
            final int metadata = log.length - LogBufferDescriptor.LOG_META_DATA_LENGTH;
            lengths.add(LogBufferDescriptor
                .mtuLength(new UnsafeBuffer(log, metadata, LogBufferDescriptor.LOG_META_DATA_LENGTH)));
        }
        return lengths;
    }

    private static int files(Path folder) {
        final String[] names = folder.toFile().list();
        return names == null ? 0 : names.length;
    }

    /** One address of this host stands for another host. */
    private static final class TwoHosts extends TestClock {
        @Override
        public boolean isOnThisHost(InetAddress address) {
            return !address.getHostAddress().equals(ELSEWHERE);
        }
    }
}
