package io.balsa.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.shared.WrongDurability;
import io.balsa.raft.spi.Durability;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OptionNamesTest {
    private static final Pattern OPTION = Pattern.compile("--(rebuild|unsafe-recover|bind|bootstrap|cluster|members)");

    @Test
    void aLogLineNamesOptions() {
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        final StreamHandler handler = new StreamHandler(written, new SimpleFormatter());
        final Logger logger = Logger.getAnonymousLogger();
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
        OptionNames.translateOutputOf(logger);
        logger.warning("BalsaNode.rebuild(true), RaftConfig.unsafeRecovery or AeronConfig.bind");
        handler.close();
        assertTrue(written.toString(UTF_8).contains("--rebuild, --unsafe-recover or --bind"), written.toString(UTF_8));
    }

    @Test
    void theAdviceForAWrongDurabilityNamesTheOptionWithItsValue() {
        assertTrue(OptionNames.translate(WrongDurability.start(Durability.FORCED)).contains(" --durability forced,"));
        assertTrue(OptionNames.translate(WrongDurability.start(Durability.MEMORY_QUORUM))
            .contains(" --durability memory-quorum, and with --rebuild "));
    }

    @Test
    void onlyTheStoreAdvisesItsCommandForMissingFounders() {
        final String ofCoordinators = OptionNames.translate(ChangeRefusals.BOOTSTRAP_EACH);
        assertEquals("give each founder --bootstrap", ofCoordinators);
        assertTrue(OptionNames.translateForStore(ChangeRefusals.BOOTSTRAP_EACH).contains("'balsa init DIR'"));
        assertTrue(OptionNames.translateForStore(ofCoordinators).contains("'balsa init DIR'"));
    }

    @Test
    void onlyTheAdviceOfARescueNamesTheOptionForItsBase() {
        assertEquals("give a backup of an entry from 3 to 9 as --base, or",
            OptionNames.translateForStore("give a backup of an entry from 3 to 9 as base, or"));
        assertEquals("give the key as base64", OptionNames.translateForStore("give the key as base64"));
    }

    @Test
    void theEnginesAdviceForSlowCallsIsRewritten() throws IOException {
        final String advice = "Make the state machine faster";
        final String ofCommands = ", or the commands smaller";
        final String source = Files.readString(Path.of("../src/main/java/io/balsa/raft/internal/Warnings.java"));
        assertTrue(source.contains(advice + '"') && source.contains('"' + ofCommands + '"'),
            "the engine's words have changed, so OptionNames must follow");
        assertTrue(OptionNames.translate(advice).matches("This host .*time or memory"));
        assertTrue(OptionNames.translate(advice + ofCommands).matches("This host .*time or memory"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"engine", "engine/node", "log-mmap", "transport-aeron"})
    void theLibrariesNameNoOptionOfThePrograms(String module) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                assertEquals(List.of(),
                    OPTION.matcher(Files.readString(file)).results().map(MatchResult::group).toList(), file.toString());
            }
        }
    }
}
