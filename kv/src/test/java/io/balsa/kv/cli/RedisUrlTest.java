package io.balsa.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RedisUrlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        db:7000                          | false | db:7000 false - - -1
        redis://db                       | false | db:6379 false - - -1
        REDISS://[::1]:7000/12           | false | [::1]:7000 true - - 12
        redis://:secret@db/              | false | db:6379 false - secret -1
        redis://secret@db                | false | db:6379 false - secret -1
        redis://ann@db                   | true  | db:6379 false ann - -1
        redis://a%3An:%C3%A4+%25:/@#@db/1 | false | db:6379 false a:n ä+%:/@# 1
        """)
    void readsItsParts(String text, boolean hasPassword, String parts) {
        final RedisUrl url = RedisUrl.parse(text, hasPassword);
        assertEquals(parts, url + " " + url.tls() + " " + url.user().orElse("-") + " " + url.password().orElse("-")
            + " " + url.database().orElse(-1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:/:secret@db:7000", ":secret@db:7000", "redis//db:7000", "db:7000/1", "http://db"})
    void aMistypedUrlIsAnsweredWithTheRightForm(String text) {
        assertEquals("a URL is redis://[[USER:]PASSWORD@]HOST[:PORT][/DB], or the same with rediss:// for TLS; it "
            + "takes no options after '?'",
            assertThrows(IllegalArgumentException.class, () -> RedisUrl.parse(text, false)).getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"import --from redis://ann:secret@127.0.0.1/x", "import --from redis://ann:secret",
        "import --from redis://:secret%zz@127.0.0.1", "import --from redis://:secret%ff@127.0.0.1",
        "import --from redis://:secret@127.0.0.1:99999", "import --from redis://127.0.0.1?password=secret",
        "import --from http://ann:secret@127.0.0.1", "import --from ann:secret@127.0.0.1:1",
        "import redis://:secret@127.0.0.1:1 --from 127.0.0.1:1", "get k --cluster redis://:secret@127.0.0.1:1",
        "get k --cluster redis://:secret,secret@127.0.0.1:1", "get k --timeout redis://:secret@127.0.0.1:1",
        "backup save f --at redis://secret@127.0.0.1:1", "redis://:secret@127.0.0.1:1",
        "backup restore f --dir d --cluster-name c --id 0 --members 0=redis://:secret,secret2,secret@127.0.0.1:1"})
    void noRefusalRepeatsThePassword(String line) {
        final String[] words = line.split(" ", -1);
        final PrintStream err = System.err;
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        try (PrintStream capture = new PrintStream(said, true, UTF_8)) {
            System.setErr(capture);
            assertEquals(ExitStatus.USAGE, Main.commandLine(words).execute(words), () -> said.toString(UTF_8));
        } finally {
            System.setErr(err);
        }
        assertEquals(1, said.toString(UTF_8).lines().count());
        assertFalse(said.toString(UTF_8).contains("secret"), () -> said.toString(UTF_8));
    }
}
