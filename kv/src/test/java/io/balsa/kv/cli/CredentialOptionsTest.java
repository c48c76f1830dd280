package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.UsageException;
import io.balsa.harness.Poll;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks the option with which a holder of the cluster key sends nothing in the clear. */
@Tag("system")
class CredentialOptionsTest {
    private static final String OPTION = "--cluster-key-tls";
    private static final String VARIABLE = "BALSA_CLUSTER_KEY_TLS";
    private static final int HANDSHAKE_RECORD = 22;

    @Test
    void theOptionOrItsVariableInsistsOnTlsWhileTheKeyBeginsWithNone() throws Exception {
        assertEquals('*', firstByteOf(load(Map.of())));
        assertEquals('*', firstByteOf(load(Map.of(VARIABLE, "false"))));
        assertEquals(HANDSHAKE_RECORD, firstByteOf(load(Map.of(VARIABLE, "true"))));
        assertEquals(HANDSHAKE_RECORD, firstByteOf(load(Map.of(), OPTION)));
    }

    @Test
    void aWishThatWouldHaveNoEffectIsRefused() {
        assertEquals(VARIABLE + " must be true or false",
            assertThrows(UsageException.class, () -> load(Map.of(VARIABLE, "yes"))).getMessage());
        assertTrue(assertThrows(UsageException.class, () -> load(Map.of("BALSA_PASSWORD", "sesame"), OPTION))
            .getMessage().contains("needs a login with the cluster key"));
    }

    /** Loads the credentials in an environment that has a key of the first round besides {@code variables}. */
    private static Credentials load(Map<String, String> variables, String... arguments) {
        final Map<String, String> environment = new HashMap<>(variables);
        environment.put(ClusterKey.VARIABLE, "none," + "A".repeat(43) + "=");
        return CommandLine.populateCommand(new CredentialOptions(), arguments).load(environment);
    }

    private static int firstByteOf(Credentials credentials) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final FutureTask<Integer> first = new FutureTask<>(() -> {
                try (Socket client = port.accept()) {
                    return client.getInputStream().read();
                }
            });
            Thread.startVirtualThread(first);
            assertThrows(KvException.class,
                () -> KvClient.status("127.0.0.1:" + port.getLocalPort(), Poll.PATIENCE, credentials));
            return first.get();
        }
    }
}
