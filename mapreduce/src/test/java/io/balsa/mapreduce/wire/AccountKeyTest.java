package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds where an account's key is kept, and when a worker or client uses it. */
final class AccountKeyTest {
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

    @Test
    void aClientMakesAMissingKeyAndOnlyReadsOneThatExists() throws IOException {
        final ClusterKey key = account.forClient();
        assertEquals(account.readOrMake(), key);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-x---"));
        assertEquals(key, account.forClient());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true", "[::1], true", "here, true", "192.0.2.1, false", "there, false"})
    void theKeyServesOnlyIfAllAddressesLeadToLoopback(String host, boolean serves) {
        final Map<String, String> names = Map.of("here", "127.0.1.1", "there", "192.0.2.1");
        final HostAddresses hosts = new HostAddresses(
            name -> InetAddress.getAllByName(names.getOrDefault(name, name)), Runnable::run, () -> 0);
        final List<Endpoint> given = List.of(Endpoint.parse("127.0.0.1:7600"), Endpoint.parse(host + ":7601"));
        assertEquals(serves, new KnownCoordinators(given, hosts).areOnLoopback());
    }
}
