package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.ProfileSizes;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.shared.BindRule;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.TransportException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Start, stop, and what goes wrong in between. */
@Tag("system")
class LifecycleTest {
    @TempDir
    private Path directory;

    @Test
    void aPortInUseIsAnErrorThatSaysWhichAndWhatToDo() throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(1);
        final Endpoint own = members.get(0);
        try (DatagramSocket other = new DatagramSocket(own.port(), InetAddress.getLoopbackAddress())) {
            assertTrue(other.isBound());
            final String message = assertThrows(TransportException.class,
                () -> AeronTransport.open(config(members))).getMessage();
            assertEquals("UDP port " + own.port() + " on 127.0.0.1 is in use; stop the process that has it or choose "
                + "another port (a member also takes the port after its own)", message);
        }
        assertEquals(List.of(), leftovers());
        AeronTransport.open(config(members)).close();
    }

    @Test
    void thePortForSnapshotsInUseIsAnErrorThatSaysWhich() throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(1);
        final int second = members.get(0).port() + 1;
        try (DatagramSocket other = new DatagramSocket(second, InetAddress.getLoopbackAddress())) {
            assertTrue(other.isBound());
            final String message = assertThrows(TransportException.class,
                () -> AeronTransport.open(config(members))).getMessage();
            assertEquals("UDP port " + second + " on 127.0.0.1 is in use; stop the process that has it or choose "
                + "another port (a member also takes the port after its own)", message);
        }
        assertEquals(List.of(), leftovers());
        AeronTransport.open(config(members)).close();
    }

    @Test
    void aSecondStartOfARunningNodeIsRefusedAndDoesNotHurtTheFirst() {
        try (Group group = Group.start(2, directory, this::inTempDirectory)) {
            group.connect();
            assertThrows(TransportException.class, () -> AeronTransport.open(config(group.members)));
            group.connect();
            assertEquals(2, leftovers().size());
        }
    }

    @Test
    void aNameIsJudgedByItsAddressAtTheBind() {
        final AeronConfig config = config(Loopback.members(1)).withBind(new Endpoint("localhost", 9_000));
        BindRule.check(config);
        final String message = assertThrows(IllegalArgumentException.class, () -> AeronTransport.open(config,
            host -> InetAddress.getByName("0.0.0.0"), EmbeddedAeron.Tuning.NONE)).getMessage();
        assertTrue(message.startsWith("cannot listen on UDP localhost:9000 without a cluster key"), message);
    }

    @Test
    void anAddressOfAnotherHostIsAnErrorThatSaysSo() {
        final AeronConfig config =
            config(Loopback.members(1)).toBuilder().bind(new Endpoint("192.0.2.1", 9_000)).insecure(true).build();
        final String message = assertThrows(TransportException.class, () -> AeronTransport.open(config)).getMessage();
        assertTrue(message.startsWith("cannot listen on UDP 192.0.2.1:9000: ") && message.endsWith("of this host"),
            message);
    }

    @Test
    void closeRemovesTheDirectoryAndFreesThePort() throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(1);
        final AeronTransport transport = AeronTransport.open(config(members));
        assertEquals(1, leftovers().size());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(leftovers().get(0))));
        transport.close();
        transport.close();
        assertEquals(List.of(), leftovers());
        new DatagramSocket(members.get(0).port(), InetAddress.getLoopbackAddress()).close();
        new DatagramSocket(members.get(0).port() + 1, InetAddress.getLoopbackAddress()).close();
    }

    @Test
    void whatAKilledRunLeftIsRemovedAtTheNextStart() throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(1);
        final AeronTransport probe = AeronTransport.open(config(members));
        final Path place = leftovers().get(0);
        probe.close();
        Files.createDirectories(place.resolve("publications"));
        Files.writeString(place.resolve("publications").resolve("stale.logbuffer"), "stale");

        final AeronTransport again = AeronTransport.open(config(members));
        assertFalse(Files.exists(place.resolve("publications").resolve("stale.logbuffer")));
        again.close();
    }

    @Test
    void noThreadIsStarted() {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (Group group = Group.start(2, directory, this::inTempDirectory)) {
            group.connect();
            assertEquals(List.of(),
                Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread)).toList());
        }
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void filesTakeExactlyWhatThePlanSays(Profile profile) {
        try (Group group = Group.start(3, directory, config -> inTempDirectory(config).withProfile(profile))) {
            group.connect();
            for (Path node : leftovers()) {
                final long bytes = bytesOf(node);
                assertTrue(bytes <= ProfileSizes.of(profile).budget(), bytes + " bytes");
                final String megabytes = BufferPlan.mebibytes(bytes);
                assertTrue(group.node(0).description().startsWith(profile + " profile: " + megabytes),
                    megabytes + ", but: " + group.node(0).description());
            }
        }
    }

    @Test
    void buffersForSnapshotsAreThereOnlyWhileSnapshotsAre() {
        final TestClock clock = new TestClock();
        try (Group group = Group.start(2, directory, this::inTempDirectory, clock)) {
            group.connect(Transport.SNAPSHOT);
            final long heard = group.heard[1];
            final Path sender = leftovers().stream()
                .filter(path -> path.getFileName().toString().endsWith("-" + group.members.get(0).port()))
                .findFirst().orElseThrow();
            final long before = bytesOf(sender);
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
            group.turnUntil("a snapshot frame is taken",
                () -> group.node(0).offer(1, Transport.SNAPSHOT, frame, 0, 64) == Transport.ACCEPTED);
            assertTrue(bytesOf(sender) > before, "its log is there");
            group.turnUntil("the frame arrives", () -> group.heard[1] > heard);
            clock.skip(AeronTransport.IDLE_NS); // once to see that it is idle, once to find it so again
            group.turn();
            clock.skip(AeronTransport.IDLE_NS);
            group.turnUntil("the log is given up", () -> bytesOf(sender) == before);
            group.turnUntil("a snapshot frame is taken again",
                () -> group.node(0).offer(1, Transport.SNAPSHOT, frame, 0, 64) == Transport.ACCEPTED);
            group.turnUntil("and arrives", () -> group.heard[1] == heard + 2);
        }
    }

    /** A page that does not exist yet is a bus error once the file system is full. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void everyPageIsThereOnceThePeersAreConnected() throws Exception {
        try (Group group = Group.start(2, directory, this::inTempDirectory)) {
            group.connect();
            for (Path node : leftovers()) {
                final String kibibytes = Launch.of("du", "-sk", node).errorsApart().run().output();
                final long allocated = Long.parseLong(kibibytes.split("\\s", 2)[0]) << 10;
                assertTrue(allocated >= bytesOf(node), allocated + " of " + bytesOf(node) + " bytes are allocated");
            }
        }
    }

    @Test
    void aPauseOfTheLoopIsSurvived() {
        final TestClock clock = new TestClock();
        try (Group group = Group.start(2, directory, this::inTempDirectory, clock)) {
            group.connect();
            clock.skip(TimeUnit.SECONDS.toNanos(11));
            group.connect();
            clock.skip(TimeUnit.MINUTES.toNanos(50));
            group.connect();
            clock.skip(TimeUnit.DAYS.toNanos(400));
            group.connect();
        }
    }

    @Test
    void aDeadDriverIsAnErrorAndNotSilence() {
        final TestClock clock = new TestClock();
        try (Group group = Group.start(2, directory, this::inTempDirectory, clock)) {
            group.connect();
            clock.skip(TimeUnit.DAYS.toNanos(60 * 365)); // beyond the timeout that stands for never
            final String message = assertThrows(TransportException.class, () -> group.turnFor(1_000)).getMessage();
            assertTrue(message.startsWith("the media driver in " + directory) && message.endsWith("restart this node"),
                message);
        }
        assertEquals(List.of(), leftovers());
    }

    @Test
    void anInterruptedLoopIsAnErrorAndNotSilence() {
        try (Group group = Group.start(2, directory, this::inTempDirectory)) {
            group.connect();
            Thread.currentThread().interrupt();
            assertThrows(TransportException.class, () -> group.turnFor(1_000));
            assertTrue(Thread.interrupted(), "the interrupt is left to the caller");
        }
    }

    @Test
    void aPeerWhoseNameIsUnknownAtStartIsFoundLater() {
        final Map<Integer, Endpoint> members = Loopback.members(2);
        final AtomicBoolean published = new AtomicBoolean();
        final long loop = Thread.currentThread().threadId();
        final AtomicBoolean loopAsked = new AtomicBoolean();
        final AddressLookup.NameService names = host -> {
            if (host.equals("peer.test")) {
                if (!published.get()) {
                    throw new UnknownHostException(host);
                }
                loopAsked.compareAndSet(false, Thread.currentThread().threadId() == loop);
                return InetAddress.getLoopbackAddress();
            }
            return InetAddress.getByName(host);
        };
        final AeronConfig named = AeronConfig.of(Loopback.CLUSTER, 0,
            Map.of(0, members.get(0), 1, new Endpoint("peer.test", members.get(1).port())), directory);
        try (AeronTransport a = AeronTransport.open(inTempDirectory(named), names, EmbeddedAeron.Tuning.NONE);
             AeronTransport b = AeronTransport.open(inTempDirectory(
                 Loopback.config(1, members, directory)))) {
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
            assertEquals(Transport.NOT_CONNECTED, a.offer(1, Transport.CONTROL, frame, 0, 64));
            a.doWork();
            published.set(true);
            assertEquals(1, Group.awaitHeard(a, b, Transport.CONTROL, () -> {}));
            assertFalse(loopAsked.get(), "the loop asked a name server");
        }
    }

    @Test
    void aPeerThatComesBackAtAnotherAddressIsFoundThere() throws UnknownHostException {
        final Map<Integer, Endpoint> members = Loopback.members(2);
        final AtomicReference<InetAddress> means = new AtomicReference<>(InetAddress.getByName("127.0.0.1"));
        final AddressLookup.NameService names =
            host -> host.equals("peer.test") ? means.get() : InetAddress.getByName(host);
        final Endpoint peer = new Endpoint("peer.test", members.get(1).port());
        final AeronConfig named =
            inTempDirectory(AeronConfig.of(Loopback.CLUSTER, 0, Map.of(0, members.get(0), 1, peer), directory));
        final AeronConfig other = inTempDirectory(Loopback.config(1, members, directory));
        final TestClock clock = new TestClock();
        try (AeronTransport a = AeronTransport.open(named, names, clock)) {
            try (AeronTransport b = AeronTransport.open(other, names, clock)) {
                awaitHeard(a, b, clock);
            }
            means.set(InetAddress.getByName("127.0.0.3"));
            try (AeronTransport b = AeronTransport.open(other.withBind(new Endpoint("127.0.0.3", peer.port())), names,
                clock)) {
                awaitHeard(a, b, clock);
            }
        }
    }

    /** Waits until node 1 has heard node 0 on all streams; 300 ms pass with every thousand turns. */
    private static void awaitHeard(AeronTransport a, AeronTransport b, TestClock clock) {
        final int[] turns = {0};
        for (int stream = 0; stream < Transport.STREAMS; stream++) {
            Group.awaitHeard(a, b, stream, () -> {
                a.lookAgain(1); // as the engine does for a peer that is silent
                if (++turns[0] % 1_000 == 0) {
                    clock.skip(TimeUnit.MILLISECONDS.toNanos(300));
                }
            });
        }
    }

    /** As when shared memory was full: Aeron's receiver passes over a session for good once it had no buffer for it. */
    @Test
    void aPeerThatWasRefusedABufferIsHeardOnceThereIsRoom() throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(2);
        final TestClock clock = new TestClock();
        final AddressLookup.NameService names = InetAddress::getByName;
        try (AeronTransport b = AeronTransport.open(inTempDirectory(Loopback.config(1, members, directory)), names,
            clock)) {
            final Path images = leftovers().get(0).resolve("driver/images");
            Files.delete(images);
            Files.createFile(images); // a folder that is missing is made again
            try (AeronTransport a = AeronTransport.open(config(members), names, clock)) {
                final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
                Group.turnUntil("each stream is refused", () -> b.counters().errors() >= Transport.STREAMS, () -> {
                    a.offer(1, Transport.SNAPSHOT, frame, 0, frame.capacity()); // the others need no frame
                    a.doWork();
                    b.doWork();
                });
                Files.delete(images);
                Files.createDirectory(images);
                awaitHeard(a, b, clock);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "client", "port"})
    void aJvmWithoutTheFlagIsToldWhichOne(String role) throws Exception {
        final String output =
            Jvm.withoutFlags(WithoutFlag.class, "-Xshare:auto").with(directory, role).run().expect(0).output();
        assertEquals("Aeron needs access to JVM internals; start java with --add-opens "
            + "java.base/jdk.internal.misc=ALL-UNNAMED", output.strip());
    }

    /** The child process of the test above. */
    static final class WithoutFlag {
        private WithoutFlag() {
        }

        public static void main(String[] args) {
            final Path base = Path.of(args[0]);
            try {
                switch (args[1]) {
                    case "member" -> AeronTransport.open(Loopback.config(0, Loopback.members(1), base));
                    case "client" -> RequestLink.openAsClient("127.0.0.1", base, Optional.of(ClientKey.generate()));
                    default -> RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, base, RequestHandler.NONE);
                }
            } catch (TransportException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    private AeronConfig config(Map<Integer, Endpoint> members) {
        return inTempDirectory(Loopback.config(0, members, directory));
    }

    private AeronConfig inTempDirectory(AeronConfig config) {
        return config.withDirectoryBase(directory).withProfile(Profile.SMALL);
    }

    private List<Path> leftovers() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(path -> path.getFileName().toString().startsWith("balsa-")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long bytesOf(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theLoopIsWokenForAeronsTimersHoweverLongItWouldSleep() {
        try (AeronTransport idle = AeronTransport.open(config(Loopback.members(1)))) {
            assertTimeoutPreemptively(Poll.PATIENCE, () -> {
                for (int i = 0; i < 3; i++) { // the first may find the bell rung
                    idle.bell().orElseThrow().await(Poll.NEVER.toNanos());
                }
            });
        }
    }
}
