package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class DataDirectoryTest {
    private final Logger logger = Logger.getLogger(DataDirectory.class.getName());
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    @TempDir
    private Path dir;

    @BeforeEach
    void link() throws IOException {
        dir = dir.toRealPath();
        Files.createSymbolicLink(dir.resolve("current"), Files.createDirectories(dir.resolve("releases/1")));
        logger.setFilter(line -> !warnings.add(line.getMessage()));
    }

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"other", "releases/data/vote", "data", "data/notes data/log/app.log", "data/0/vote"})
    void takesTheSystemsPlaceUnlessTheFormerHoldsData(String files) throws IOException {
        create(files);
        assertEquals(dir.resolve("releases/data"), read());
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @CsvSource({"data/vote, ''", "data/lock data/snapshots/state, ''", "data/vote releases/data/.bootstrap, ''",
        "data/vote releases/data/vote, ', which holds data too'"})
    void keepsTheFormerPlaceAndNamesBoth(String files, String remark) throws IOException {
        create(files);
        assertEquals(dir.resolve("data"), read());
        assertEquals(List.of("warning: " + dir + "/current/../data means " + dir + "/releases/data" + remark
            + ", but former versions took it for " + dir + "/data, and the data there stays in use; give that path "
            + "instead"), warnings);
    }

    @Test
    void twoNamesOfOnePlaceDrawNoWarning() throws IOException {
        create("releases/data/vote");
        Files.createSymbolicLink(dir.resolve("data"), Path.of("releases/data"));
        assertEquals(dir.resolve("releases/data"), read());
        assertEquals(List.of(), warnings);
    }

    @Test
    void aDanglingLinkLeadsOnlyToFormerData() throws IOException {
        Files.delete(dir.resolve("releases/1"));
        assertThrows(TypeConversionException.class, this::read);
        create("data/vote");
        assertEquals(dir.resolve("data"), read());
    }

    @Test
    void aFormerPlaceThatCannotBeReadIsNotTakenForEmpty() throws IOException {
        Files.createSymbolicLink(dir.resolve("data"), Path.of("data"));
        assertThrows(TypeConversionException.class, this::read);
    }

    private Path read() {
        return new DataDirectory.OfMember().convert(dir + "/current/../data");
    }

    private void create(String files) throws IOException {
        for (final String file : files.split(" ", -1)) {
            Files.createDirectories(dir.resolve(file).getParent());
            Files.createFile(dir.resolve(file));
        }
    }
}
