package io.balsa.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.cli.UsageException;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvNode;
import io.balsa.kv.data.Limits;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the forms for scripts from the manual, and runs them in a shell with one odd text as key and as values. */
@Tag("system")
final class ScriptFormsTest {
    private static final String NEXT_ROW = "the next row of a loop's table\n";

    @TempDir
    private static Path dir;
    private static KvNode node;
    private static KvClient client;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(dir.resolve("x"), "the words of a file");
        Files.writeString(dir.resolve("table"), NEXT_ROW);
        node = KvNode.start(KvNode.Options
            .builder(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), 0, dir.resolve("data"))
            .bootstrap(true).build());
        client = KvClient.connect(List.of(node.respAddress()), Poll.PATIENCE);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "@x", "", "-h 100% \\n\n 'two'\n"})
    void theFormsFitEveryValue(String text) throws Exception {
        final byte[] bytes = text.getBytes(UTF_8);
        client.delete(bytes); // waits for the election
        run("cas --dash text --absent", text, "");
        run("append", text, 2 * bytes.length + "\n");
        assertEquals(Optional.of(text + text), stored(bytes));
        client.set(bytes, new byte[1]);
        run("put", text, "");
        run("cas --dash text --", text, "");
        assertEquals(Optional.of(text), stored(bytes));
        run("get", text, text);
        run("delete", text, "");
        assertEquals(Optional.empty(), stored(bytes));
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, '\n', -1})
    void theExpectedFileCountsByteForByte(byte last) throws IOException {
        final byte[] key = {'k'};
        final byte[] value = {'v', last};
        final String[] cas = {"cas", "--cluster", node.respAddress(), "--expected-file",
            Files.write(dir.resolve("bytes"), value).toString(), "k", "new"};
        client.set(key, new byte[] {'v'});
        assertEquals(1, Main.commandLine(cas).execute(cas));
        client.set(key, value);
        assertEquals(0, Main.commandLine(cas).execute(cas));
        assertEquals(Optional.of("new"), stored(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"put -- row -", "append -- row -", "cas --absent -- row -", "cas -- row - new"})
    void aDashAfterTwoDashesIsRefusedUntilItsMeaningIsGiven(String words) {
        final byte[] row = "row".getBytes(UTF_8);
        client.delete(row);
        final String cluster = " --cluster " + node.respAddress() + " -- ";
        final String[] unsaid = words.replace(" -- ", cluster).split(" ", -1);
        assertEquals(2, Main.commandLine(unsaid).execute(unsaid));
        assertEquals(Optional.empty(), stored(row));

        final boolean expectsDash = words.endsWith("new");
        if (expectsDash) {
            client.set(row, new byte[] {'-'});
        }
        final String[] asText = words.replace(" -- ", " --dash text" + cluster).split(" ", -1);
        assertEquals(0, Main.commandLine(asText).execute(asText));
        assertEquals(Optional.of(expectsDash ? "new" : "-"), stored(row));
    }

    @Test
    void theLongestValueIsReadAndAnEndlessOneIsRefused() throws Exception {
        final Path longest = Files.write(dir.resolve("longest"), new byte[Limits.VALUE_BYTES]);
        assertEquals(Limits.VALUE_BYTES, Arguments.valueIn(longest).length);
        final Path endless = Path.of("/dev/zero");
        assertThrows(UsageException.class, () -> Arguments.valueIn(endless));
        assertEquals("balsa: standard input is too long for a value, the limit is 1048576 bytes\n",
            Jvm.withFlags(Main.class).with(List.of("put", "--cluster", node.respAddress(), "k", "-"))
                .withoutSettings().inputFrom(endless).run().expect(2).output());
    }

    private static Optional<String> stored(byte[] key) {
        return client.get(key).map(value -> new String(value, UTF_8));
    }

    /** The closing {@code cat} shows that the form has left the script's own input unread. */
    private static void run(String command, String text, String output) throws Exception {
        final String form = Files.readAllLines(Path.of("../docs/command-line.md")).stream()
            .dropWhile(line -> !line.equals("## Arguments"))
            .filter(line -> line.startsWith("    ") && line.contains("balsa " + command + " "))
            .findFirst().orElseThrow();
        assertEquals(output + NEXT_ROW, Launch.of("sh", "-ec", form.replace("balsa ", "\"$@\" ") + "\ncat", "sh")
            .with(Jvm.withFlags(Main.class).words()).withoutSettings()
            .variables(Map.of("BALSA_CLUSTER", node.respAddress(), "key", text, "value", text, "old", text))
            .in(dir).inputFrom(dir.resolve("table")).errorsApart().run().expect(0).output(), form);
    }
}
