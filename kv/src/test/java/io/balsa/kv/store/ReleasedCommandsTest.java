package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.resp.RequestReader;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;

/** Holds the rows of the released levels as they are: they decide what a log entry means to every member. */
class ReleasedCommandsTest {
    /** A row has name, arity, first key, last key, step, effort and the traits that an entry's effect depends on. */
    @Test
    void levelTwoNeitherGainsNorChangesACommand() throws IOException {
        try (InputStream recorded = getClass().getResourceAsStream("/commands-of-level-2.txt")) {
            assertEquals(new String(recorded.readAllBytes(), US_ASCII).lines().toList(),
                CommandTable.all().stream().filter(spec -> spec.level() <= Levels.STORE_TYPES)
                    .map(ReleasedCommandsTest::row).toList(),
                "a new command needs a new level, and a released one stays as it is");
        }
    }

    @Test
    void theCommandsOfLevelOneAreThoseWithAnOperationOfTheirOwn() {
        for (final CommandSpec spec : CommandTable.all()) {
            final List<byte[]> words = new ArrayList<>(Collections.nCopies(Math.abs(spec.arity()), new byte[] {'1'}));
            words.set(0, spec.name().getBytes(US_ASCII));
            final Command command = switch (RequestParser.parse(new RequestReader.RawRequest(words, null, 0, 0))) {
                case Request.Plain(Call.Update update) -> update.command();
                case Request.Plain(Call.Point point) -> point.command();
                default -> Command.call(words);
            };
            assertEquals(spec.level() == Levels.FIRST, command.op() != OpCode.CALL, spec.name());
            assertTrue(spec.level() <= Levels.newest(), spec.name());
        }
    }

    private static String row(CommandSpec spec) {
        return String.format(Locale.ROOT, "%s %d %d %d %d %s %s", spec.name(), spec.arity(), spec.firstKey(),
            spec.lastKey(), spec.keyStep(), spec.effort(),
            spec.traits().stream().filter(trait -> trait != CommandSpec.Trait.SETS_EXPIRY).map(Enum::name).sorted()
                .toList());
    }
}
