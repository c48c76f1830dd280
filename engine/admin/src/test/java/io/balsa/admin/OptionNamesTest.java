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

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.ApplyCall;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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

    @ParameterizedTest
    @EnumSource(ApplyCall.Kind.class)
    void theEnginesAdviceForSlowCallsIsRewritten(ApplyCall.Kind kind) {
        final String warning = new Applier.Slow(kind, 7, 80_000_000, true).message();
        final String facts = warning.substring(0, warning.lastIndexOf(". "));
        assertEquals(
            facts + ". This host may be busy; if that repeats, give this process more processor time or memory",
            OptionNames.translate(warning), "the engine's words have changed, so OptionNames must follow");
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
