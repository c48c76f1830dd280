package ledger;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginTest {
    @Test
    void aLedgerNeedsAPasswordBeyondLoopback(@TempDir Path dir) throws IOException {
        final Path file = Files.writeString(dir.resolve("password"), "\n");
        assertThrows(IllegalArgumentException.class, () -> new Login("", "0.0.0.0"));
        assertThrows(IllegalArgumentException.class, () -> new Login("", ""));
        assertThrows(IllegalArgumentException.class, () -> new Login(file.toString(), "127.0.0.1"));
        assertDoesNotThrow(() -> new Login("", "127.0.0.1"));
        Files.writeString(file, "sesame\n");
        assertDoesNotThrow(() -> new Login(file.toString(), "0.0.0.0"));
    }
}
