package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.aeron.internal.buffer.ScarceSpace;
import io.balsa.aeron.internal.buffer.Space;
import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs members and links whose place in memory is short, by injection and on a small tmpfs. */
@Tag("system")
final class ShortMemoryTest {
    @TempDir
    private Path memory;
    @TempDir
    private Path disk;
    private ScarceSpace scarce;
    private Space space;
    private boolean isMounted;

    @BeforeEach
    void inject() {
        scarce = new ScarceSpace(disk);
        space = scarce;
    }

    @AfterEach
    void nothingIsLeft() throws IOException, InterruptedException {
        try (Stream<Path> inMemory = Files.walk(memory); Stream<Path> onDisk = Files.walk(disk)) {
            assertEquals(List.of(), Stream.concat(inMemory, onDisk)
                .filter(path -> path.getFileName().toString().matches("\\.?balsa-.*|aeron")).toList());
        } finally {
            if (isMounted) {
                Launch.of("umount", "-l", memory).run().expect(0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reserved", "loss-report.dat", ".logbuffer"})
    void allWorkWhenMemoryRefusesAFileAfterTheCheck(String refused) {
        scarce.refuse(file -> file.startsWith(memory) && file.toString().endsWith(refused));
        try (Group group = members(); RequestLink port = port(); RequestLink client = client()) {
            assertThrows(TransportException.class,
                () -> AeronTransport.open(Loopback.config(0, group.members, disk).withDirectoryBase(memory)));
            assertTrue(Files.exists(disk.resolve("data0/aeron")), "a second start leaves the first alone");
            group.connect();
            assertAnswers(port, client);
            assertEquals(2, linksIn(disk));
        }
    }

    @Test
    void aStartThatEveryPlaceRefusesNamesTheCause() {
        scarce.refuse(file -> true);
        final String said = assertThrows(TransportException.class, this::client).getMessage();
        assertTrue(said.contains("MiB of network buffers in " + disk) && said.contains("Disk quota exceeded"), said);
    }

    @Test
    void aStartWithoutRoomAnywhereSaysHowMuchIsNeeded() {
        scarce.leave(memory, 7 << 20).leave(disk, 1 << 20);
        assertEquals("no room for network buffers: 12.0 MiB are needed, " + memory + " has 7.0 MiB free, and " + disk
            + " has 1.0 MiB free; free space there, or enlarge it (docker: --shm-size)",
            assertThrows(TransportException.class, this::client).getMessage());
    }

    @Test
    void aLinkInMemoryRemovesWhatAKilledOneLeftOnDisk() throws IOException {
        final Path left = Files.createDirectory(disk.resolve("balsa-link-1-a"));
        Files.createFile(disk.resolve("balsa-link-1-a.lock"));
        client().close();
        assertFalse(Files.exists(left));
    }

    @Test
    void linksThatStartAtOnceShareASmallTmpfsAndTheDisk() throws InterruptedException {
        mount("30m");
        final List<CompletableFuture<RequestLink>> ports =
            Stream.generate(() -> CompletableFuture.supplyAsync(this::port, Thread.ofPlatform()::start)).limit(6)
                .toList();
        try (RequestLink client = client()) {
            ports.forEach(port -> assertAnswers(port.join(), client));
            assertTrue(linksIn(disk) >= 4);
        } finally {
            ports.forEach(port -> port.join().close());
        }
    }

    @Test
    void peersAndClientsConnectAfterATmpfsHasFilledUp() throws InterruptedException {
        mount("64m");
        try (Group group = members(); RequestLink port = port(); RequestLink client = client()) {
            assertEquals(0, linksIn(disk));
            assertThrows(IOException.class, () -> space.reserve(Files.createFile(memory.resolve("full")), 0, 64 << 20));
            group.connect();
            assertAnswers(port, client);
            assertEquals(0, group.node(0).counters().errors());
        }
    }

    /** The stand-in seems to fit, as when another program fills the tmpfs just before Aeron maps its control file. */
    @Test
    void aFaultInTheControlFileLeadsToDiskAndFreesItsPages() throws InterruptedException {
        mount("4m");
        space = new WithDisk() {
            @Override
            public long freeBytes(Path place) {
                return 64 << 20;
            }

            @Override
            public void reserve(Path file, long offset, long length) throws IOException {
                super.reserve(file, offset, file.endsWith("reserved") ? 0 : length);
            }
        };
        try (RequestLink port = port(); RequestLink client = client()) {
            assertAnswers(port, client);
            assertEquals(4 << 20, memory.toFile().getUsableSpace());
        }
    }

    private void mount(String size) throws InterruptedException {
        isMounted = Launch.of("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", memory).succeeds();
        assumeTrue(isMounted, "needs the right to mount");
        space = new WithDisk();
    }

    private static int linksIn(Path place) {
        return place.toFile().listFiles(file -> file.isDirectory() && file.getName().startsWith("balsa-link-")).length;
    }

    private static void assertAnswers(RequestLink port, RequestLink client) {
        final byte[] question = {1, 2, 3};
        assertArrayEquals(question, client.ask(port.address(), question, Poll.PATIENCE).join());
    }

    private Group members() {
        return Group.start(2, disk, config -> config.withDirectoryBase(memory).withProfile(Profile.SMALL),
            new TestClock() {
                @Override
                public Space space() {
                    return space;
                }
            });
    }

    private RequestLink port() {
        return open(LinkRole.port(Optional.empty(), LinkLimits.OF_CLIENTS, (grant, asked, reply) -> reply.send(asked)));
    }

    private RequestLink client() {
        return open(LinkRole.client(Optional.empty()));
    }

    private RequestLink open(LinkRole role) {
        return RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, memory, role, InetAddress::getByName,
            new PatientLinks() {
                @Override
                public Space space() {
                    return space;
                }
            });
    }

    private class WithDisk extends Space {
        @Override
        public Optional<Path> fallbackOfLinks(Path base) {
            return Optional.of(disk);
        }
    }
}
