package io.balsa.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Takes settings from a file, the environment and options. */
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
final class NodeSettingsTest {
    private static final String REQUIRED = "id = 1\nresp-port = 7001\ndir = \"/data #1\" # quoted\n";

    @TempDir
    private Path dir;
    private final Map<String, String> environment = new HashMap<>(Map.of("BALSA_NODE_RAFT", "127.0.0.1:9000"));

    @Test
    void anOptionOverridesAVariableAndThatOverridesTheFile() throws IOException {
        environment.putAll(Map.of("BALSA_NODE_ID", "2", "BALSA_NODE_RESP_PORT", "7002", "BALSA_NODE_REBUILD", "false"));
        final List<String> lines = print(0, REQUIRED + "members = 1=a:1,2=b:1\r\nrebuild = true", "--id", "3",
            "--members=3=c:1").lines().map(line -> line.replaceAll(" +", " ")).toList();
        assertTrue(lines.containsAll(List.of("id = 3 # option", "members = 3=c:1 # option",
            "resp-port = 7002 # BALSA_NODE_RESP_PORT", "rebuild = false # BALSA_NODE_REBUILD",
            "dir = \"/data #1\" # " + file() + ":3", "keep-log = 64MiB # default")), lines::toString);
    }

    @Test
    void theSizeThatIsAdvisedForASegmentIsTaken() throws IOException {
        final String advised = print(2, REQUIRED, "--log-segment", "1MiB").replaceAll("(?s).*such as (\\w+).*", "$1");
        assertTrue(print(0, REQUIRED, "--log-segment", advised).contains("log-segment = " + advised));
    }

    @Test
    void thePauseBetweenForcesIsASettingWithABound() throws IOException {
        assertTrue(print(0, REQUIRED).replaceAll(" +", " ").contains("force-pause = 5ms # default"));
        assertTrue(print(0, REQUIRED + "force-pause = 0ms").replaceAll(" +", " ").contains("force-pause = 0ms # "));
        assertTrue(print(2, REQUIRED, "--force-pause", "2s").contains("--force-pause must be from 0ms to 1s"));
    }

    @Test
    void theLogWriterIsASetting() throws IOException {
        assertTrue(print(0, REQUIRED).replaceAll(" +", " ").contains("log-writer = mapped # default"));
        assertTrue(print(0, REQUIRED + "log-writer = calls").replaceAll(" +", " ").contains("log-writer = calls # "));
    }

    /** Other warnings depend on the account and the machine, so the test causes one of its own. */
    @Test
    void stdoutIsASettingsFileDespiteWarnings() throws IOException {
        final ByteArrayOutputStream first = new ByteArrayOutputStream();
        final ByteArrayOutputStream second = new ByteArrayOutputStream();
        final ByteArrayOutputStream warnings = new ByteArrayOutputStream();
        printTo(first, warnings, 0, REQUIRED + "members = 1=a:1,2=b:1\nadvertise = 0.0.0.0:7001", "--rebuild");
        assertTrue(warnings.toString(UTF_8).contains("warning: this node advertises"), () -> warnings.toString(UTF_8));

        printTo(second, warnings, 0, first.toString(UTF_8));
        assertEquals(first.toString(UTF_8).replaceAll(" +# .*", ""), second.toString(UTF_8).replaceAll(" +# .*", ""));
    }

    @Test
    void theKeyIsNeverPrintedNotEvenWhenItIsTakenForTheSettings() throws IOException {
        final Path keyFile = dir.resolve("key");
        assertEquals(0, Main.commandLine("keygen").execute("keygen", keyFile.toString()));
        final String key = Files.readString(keyFile).strip();
        final String printed = print(0, REQUIRED + "cluster-key-file = " + keyFile) + print(2, key);
        assertTrue(printed.contains("# cluster key "), printed);
        assertFalse(printed.contains(key.substring(key.length() - 20, key.length() - 4)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"hartbeat = 5ms | did you mean 'heartbeat'?", "heartbeat = 5 | is not a time",
        "heartbeat 5ms | name = value", "heartbeat = | has no value", "id = 2 | also set at", "rebuild = maybe | maybe",
        "bootstrap = true | balsa init", "unsafe-recover = TRUE | for one start", "members = 1 | --members"})
    void aMistakeIsNamedWithItsLine(String line, String named) throws IOException {
        final String said = print(2, REQUIRED + line);
        assertEquals(1, said.lines().count(), said);
        assertTrue(said.startsWith("balsa: " + file() + ":4: ") && said.contains(named), said);
    }

    @Test
    void aWrongVariableIsNamed() throws IOException {
        environment.put("BALSA_NODE_HARTBEAT", "5ms");
        assertTrue(print(0, REQUIRED).contains("did you mean BALSA_NODE_HEARTBEAT?"));
        environment.put("BALSA_NODE_ID", "one");
        assertTrue(print(2, REQUIRED).contains("balsa: BALSA_NODE_ID: "));
    }

    @ParameterizedTest
    @CsvSource({"BALSA_NODE_TLS_KEY, -----BEGIN PRIVATE KEY-----c2VjcmV0", "BALSA_NODE_CLUSTER_KEY, c2VjcmV0",
        "BALSA_NODE_CLUSTER_KEY_FILE, ''", "BALSA_NODE_TLS_AUTH_CLIENT, true"})
    void aMistakeInTheProtectionStopsTheNodeAndShowsNoSecret(String variable, String value) throws IOException {
        environment.put(variable, value);
        final String said = print(2, REQUIRED + "tls-cert = node.pem\ntls-key = node.key");
        assertTrue(said.startsWith("balsa: " + variable + ": "), said);
        assertFalse(said.contains("c2VjcmV0"), said);
    }

    @ParameterizedTest
    @CsvSource({"discover", "bind", "resp-bind", "advertise", "join"})
    void theSettingsShowNoPasswordOfAUrl(String name) throws IOException {
        final String said = print(2, REQUIRED + name + " = redis://ann:sesame@127.0.0.1:7400");
        assertFalse(said.contains("sesame"), said);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        dir = '/secret'             | remove them
        dir = '/secret #1'          | remove them
        dir = ~/secret              | write the full path
        dir = "~secret/x"           | write the full path
        dir = $HOME/secret          | the $ in 'dir' is not expanded
        tls-key = ${KEYS}/secret    | write the full path
        aeron-dir = ~/secret        | write the full path
        cluster-key-file = 'secret' | remove them
        tls-key = ~/secret          | write the full path
        """)
    void aPathThatNeedsAShellIsRefusedWithTheCure(String line, String cure) throws IOException {
        final String said = print(2, "id = 1\nresp-port = 7001\n" + line);
        assertTrue(said.startsWith("balsa: " + file() + ":3: ") && said.contains(cure), said);
        assertFalse(said.contains("secret"), said);
    }

    @Test
    void onlyThePathInForceIsChecked() throws IOException {
        environment.put("BALSA_NODE_DIR", "~/data");
        assertTrue(print(2, REQUIRED).startsWith("balsa: BALSA_NODE_DIR: the ~"));
        assertAddsNoWarning("aeron-dir = ./~/it's", "--dir", "data");
    }

    /** The check may also warn of this machine: of its limits, and of ports that other tests take meanwhile. */
    private void assertAddsNoWarning(String setting, String... options) throws IOException {
        final String usual = print(0, REQUIRED, options);
        final List<String> added = print(0, REQUIRED + setting, options).lines()
            .filter(line -> line.contains("warning") && !usual.contains(line))
            .filter(line -> !line.contains("cannot listen") && !line.contains("ulimit"))
            .toList();
        assertEquals(List.of(), added);
    }

    @Test
    void aVariableInAnotherPlaceDrawsAWarning() throws IOException {
        assertTrue(print(0, REQUIRED + "cluster-name = $NAME").contains(":4: the $ in 'cluster-name' is not expanded"));
        assertTrue(print(0, REQUIRED + "aeron-dir = " + dir + "/${USER}").contains(":4: the $ in 'aeron-dir'"));
        assertFalse(print(0, REQUIRED + "cluster-name = us$").contains("not expanded"));
    }

    @Test
    void aQuotedNameKeepsItsQuotesAndDrawsAWarning() throws IOException {
        final String said = print(0, REQUIRED + "cluster-name = 'shop'");
        assertTrue(said.startsWith("balsa: warning: " + file() + ":4: the quotes"), said);
        assertTrue(said.contains("cluster-name = 'shop'"), said);
        assertAddsNoWarning("cluster-name = \"shop\"");
    }

    @Test
    @Tag("system")
    void dataAtTheLiteralPlaceStaysInUseWithAWarning() throws Exception {
        final Supplier<Launch> node =
            () -> Jvm.withFlags(Main.class).with("node", "--print-config", "--config", file()).in(dir);
        for (final String path : List.of("'/volume'", "~/data", "$HOME/data")) {
            Files.writeString(file(), "id = 1\nresp-port = 7001\ndir = " + path);
            final Path literal = Files.createDirectories(dir.toRealPath().resolve(path));
            node.get().run().expect(2);
            Files.createFile(literal.resolve("vote"));
            final String said = node.get().run().expect(0).output();
            assertTrue(said.contains("goes on using " + literal + ";") && said.contains("dir = " + path), said);
        }
    }

    private Path file() {
        return dir.resolve("node.conf");
    }

    /** Returns stdout and stderr together, which may include warnings of this account and machine. */
    private String print(int status, String settings, String... options) throws IOException {
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        printTo(said, said, status, settings, options);
        return said.toString(UTF_8);
    }

    private void printTo(ByteArrayOutputStream stdout, ByteArrayOutputStream stderr, int status, String settings,
                         String... options)
        throws IOException {
        environment.put("BALSA_NODE_CONFIG", Files.writeString(file(), settings).toString());
        final CommandLine balsa = Main.commandLine("node");
        balsa.getSubcommands().get("node").getCommandSpec().preprocessor(new NodeSettings(environment));
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        System.setOut(new PrintStream(stdout, true, UTF_8));
        System.setErr(new PrintStream(stderr, true, UTF_8));
        try {
            assertEquals(status, balsa.execute(Stream.concat(Stream.of("node", "--print-config"), Stream.of(options))
                .toArray(String[]::new)), () -> stderr.toString(UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }
}
