package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SystemPathsTest {
    @TempDir
    private Path dir;

    @BeforeEach
    void link() throws IOException {
        dir = dir.toRealPath();
        Files.createSymbolicLink(dir.resolve("current"), Files.createDirectories(dir.resolve("releases/1")));
        Files.createSymbolicLink(dir.resolve("chain"), Path.of("current"));
        Files.createSymbolicLink(dir.resolve("dangling"), Path.of("gone"));
        Files.createSymbolicLink(dir.resolve("loop"), Path.of("loop"));
    }

    @ParameterizedTest
    @CsvSource({"current/../x, releases/x", "current/./../x, releases/x", "chain/../x, releases/x",
        "current/../../x, x", "current/./x, current/x", "current/new/../x, current/x", "releases/../x, x",
        "new/../current/../x, releases/x", "dangling/x, dangling/x", "current/..x, current/..x"})
    void followsOnlyTheLinksThatTwoDotsLeave(String typed, String meant) {
        assertEquals(dir.resolve(meant), SystemPaths.absolute(dir.resolve(typed)));
    }

    @Test
    void theRootIsItsOwnParent() {
        assertEquals(Path.of("/x"), SystemPaths.absolute(Path.of("/../x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dangling/../x", "loop/../x"})
    void refusesToGuessBehindABrokenLink(String typed) {
        assertThrows(IllegalArgumentException.class, () -> SystemPaths.absolute(dir.resolve(typed)));
    }
}
