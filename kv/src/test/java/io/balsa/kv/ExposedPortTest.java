package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.kv.store.Users;
import org.junit.jupiter.api.Test;

/** Checks what a node says about a port that other hosts reach. */
class ExposedPortTest {
    private static final Path FILE = Path.of("unused");

    @Test
    void eachMissingProtectionIsNamedBeyondLoopback() {
        final OptionsBuilder options = KvNode.Options.builder(0, Map.of(), 7400, FILE);
        assertEquals(List.of(), missing(options));
        assertEquals(List.of("TLS", "passwords"), missing(options.respHost("0.0.0.0")));
        assertEquals(List.of("passwords"), missing(options.tls(new NodeTls(FILE, FILE, FILE, false))));
        assertEquals(List.of("authentication"), missing(options.insecure(true)));
        assertEquals(List.of(), missing(options.tls(new NodeTls(FILE, FILE, FILE, true))));
    }

    private static List<String> missing(OptionsBuilder options) {
        return Stream.of(ExposedPort.atStart(options.build()), ExposedPort.with(Users.INITIAL, options.build()))
            .flatMap(Optional::stream).map(line -> line.replaceAll(".* without (\\w+):.*", "$1")).toList();
    }
}
