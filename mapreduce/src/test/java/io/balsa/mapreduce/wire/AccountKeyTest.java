package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds where an account's key is kept, and when a worker or client uses it. */
final class AccountKeyTest {
    private final List<Optional<ClusterKey>> switches = new ArrayList<>();
    private Path folder;
    private AccountKey account;

    @BeforeEach
    void name(@TempDir Path home) {
        folder = home.resolve("keys");
        account = new AccountKey(folder);
    }

    @Test
    void coordinatorsThatStartTogetherGetOnePrivateKey() throws IOException {
        assertEquals(1, IntStream.range(0, 8).parallel().mapToObj(each -> account.readOrMake()).distinct().count());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(account.file())));
        assertEquals(List.of("key"), List.of(folder.toFile().list()));
    }

    @Test
    void theVariableComesBeforeTheHome() {
        assertEquals(Path.of("/k/key"), AccountKey.of(Map.of("MR_KEY_DIR", "/k", "HOME", "/h"), "/u").file());
        assertEquals(Path.of("/h/.balsa-mr/key"), AccountKey.of(Map.of("HOME", "/h"), "/u").file());
        assertEquals(Path.of("/u/.balsa-mr/key"), AccountKey.of(Map.of("HOME", ""), "/u").file());
    }

    @Test
    void anUnfitFolderIsRefusedInOneLine() throws IOException {
        assertUnfit(AccountKey.of(Map.of(), "?"), "has no home");
        Files.setPosixFilePermissions(Files.createDirectory(folder), PosixFilePermissions.fromString("rwxrwx---"));
        assertUnfit(account, "mode 700");
        assertUnfit(new AccountKey(Files.createFile(folder.resolve("file")).resolve("keys")), "file/keys");
    }

    private static void assertUnfit(AccountKey unfit, String cause) {
        final String why = assertThrows(RaftException.class, unfit::readOrMake).getMessage();
        assertTrue(why.contains(cause) && why.contains("'mr keygen'") && why.lines().count() == 1, why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "[::1]", "here"})
    void aClientUsesTheKeyWhileOneOfItsPortsIsMarked(String host) {
        final ClientLock lock = lockOf(host + ":7600", host + ":7601");
        lock.follow();
        assertFalse(Files.exists(folder));
        assertTrue(lock.advice().orElseThrow().contains("~/.balsa-mr/key as --cluster-key-file"));

        final ClusterKey key = account.readOrMake();
        account.set(account.markOfPort(7602));
        lock.follow();
        assertEquals(List.of(), switches);

        account.set(account.markOfPort(7601));
        lock.follow();
        lock.follow();
        assertEquals(List.of(Optional.of(key)), switches);
        assertTrue(lock.advice().orElseThrow().endsWith("delete " + account.markOfPort(7601)));

        AccountKey.clear(account.markOfPort(7601));
        lock.follow();
        assertEquals(List.of(Optional.of(key), Optional.empty()), switches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "there"})
    void theMarkOfAPortSaysNothingOfAnotherHost(String host) {
        account.readOrMake();
        account.set(account.markOfPort(7600));
        final ClientLock lock = lockOf(host + ":7600");
        lock.follow();
        assertEquals(List.of(), switches);
        assertEquals(Optional.empty(), lock.advice());
    }

    @Test
    void aLostKeyOpensNoClient() throws IOException {
        final ClusterKey key = account.readOrMake();
        account.set(account.markOfPort(7600));
        final ClientLock running = lockOf("127.0.0.1:7600");
        running.follow();

        Files.delete(account.file());
        final String why = assertThrows(IllegalArgumentException.class, lockOf("127.0.0.1:7600")::follow).getMessage();
        assertTrue(why.contains(account.file().toString()), why);
        Files.delete(account.markOfPort(7600));
        running.follow();
        account.readOrMake();
        running.follow();
        assertEquals(List.of(Optional.of(key)), switches);
    }

    private ClientLock lockOf(String... addresses) {
        final Map<String, String> names = Map.of("here", "127.0.1.1", "there", "192.0.2.1");
        final HostAddresses hosts = new HostAddresses(
            host -> InetAddress.getAllByName(names.getOrDefault(host, host)), Runnable::run, () -> 0);
        return new ClientLock(account, new KnownCoordinators(Stream.of(addresses).map(Endpoint::parse).toList(), hosts),
            switches::add);
    }
}
