package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipOutputStream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the unpacked tar.gz; {@link StatefulSetIT} runs a cluster from it. */
@Tag("system")
final class DistributionIT {
    @TempDir
    private static Path root;
    private static Installation installed;

    @BeforeAll
    static void unpack() throws Exception {
        installed = Installation.unpack(root);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LICENSE", "licenses/libraries.txt", "bin/jvm.args", "docs/deployment.md",
        "share/monitoring/alerts.yml", "share/monitoring/dashboard.json", "share/kubernetes/balsa.yaml"})
    void holds(String file) throws IOException {
        assertTrue(Files.size(installed.home().resolve(file)) > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa", "mr"})
    void theProgramPrintsTheVersionOfThePom(String program) throws Exception {
        assertEquals(program + " " + System.getProperty("balsa.version"),
            installed.run(0, "/opt/balsa/bin/" + program, "--version"));
    }

    @ParameterizedTest
    @CsvSource({"JAVA_TOOL_OPTIONS, -XX:+UseG1GC", "JDK_JAVA_OPTIONS, @jvm.options"})
    void theLaunchersDefaultsYieldToTheEnvironment(String variable, String options) throws Exception {
        Files.writeString(root.resolve("jvm.options"), "-XX:+UseG1GC -Xms300m");
        installed.run(0, installed.command(List.of("/opt/balsa/bin/balsa", "get", "-V")).variable(variable, options));
    }

    @Test
    void aLogOfTheEnvironmentIsWrittenAndTheTrialDoesNotTouchTheHeap() throws Exception {
        installed.run(0, installed.command(List.of("/opt/balsa/bin/balsa", "get", "-V"))
            .variable("JAVA_TOOL_OPTIONS", "-Xlog:gc+init:file=gc.log -XX:+AlwaysPreTouch -Xms16m"));
        assertTrue(Files.readString(root.resolve("gc.log")).contains("Pre-touch: Enabled"));
        assertTrue(Files.readString(root.resolve("gc.log.0")).contains("Pre-touch: Disabled"));
    }

    @Test
    void workerProcessesStartWithTheOptionsOfTheEnvironment() throws Exception {
        final String job = "/opt/balsa/bin/mr run wc --input /opt/balsa/LICENSE --out counts --reduces 1 --processes "
            + "--workers 1";
        installed.run(0, installed.command(List.of(job.split(" ")))
            .variable("_JAVA_OPTIONS", "-XX:+UseSerialGC -Xms300m -XX:TieredStopAtLevel=1"));
    }

    @ParameterizedTest
    @CsvSource({"JAVA_TOOL_OPTIONS=-Xbad balsa get -V, JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS=-Xmx1k mr -V, _JAVA_OPTIONS",
        "JDK_JAVA_OPTIONS=@missing mr -V, JDK_JAVA_OPTIONS", "BALSA_OPTS=-javaagent:missing balsa -V, BALSA_OPTS",
        "MR_OPTS='-Dhttp.agent=a -Xbad' mr -V, MR_OPTS", "mr run wc --memory 512, --memory 512"})
    void aJvmThatCannotStartHasItsOwnStatus(String line, String cause) throws Exception {
        final List<String> said = installed.run(69, "bash", "--norc", "-c", line).lines().toList();
        assertEquals(2, said.size(), said::toString);
        assertFalse(said.getFirst().contains("Picked up"), said::toString);
        assertTrue(said.getLast().contains(cause), said::toString);
    }

    @Test
    void systemdHasNoComplaintAboutTheUnit() throws Exception {
        assumeTrue(Installation.find("systemd-analyze").isPresent(), "did not run: systemd-analyze is missing");
        final Path unit = Files.writeString(root.resolve("balsa.service"), example("balsa.service"));
        // An unknown directive is only a warning; other units of the machine may have their own.
        final String said = installed.run(0, "systemd-analyze", "verify", "--man=no", unit.toString());
        assertFalse(said.contains("balsa"), said);
    }

    @Test
    void theCommandOfTheUnitTakesTheExampleSettings() throws Exception {
        Files.writeString(root.resolve("etc/balsa/node.conf"), example("node.conf"));
        final String start = example("balsa.service").split("ExecStart=")[1].lines().findFirst().orElseThrow();
        final String printed = installed.run(0, (start + " --print-config").split(" "));
        assertTrue(printed.contains("dir = /var/lib/balsa "), printed);
    }

    @ParameterizedTest
    @CsvSource({"balsa, backup restore --cluster-n, --cluster-name", "mr, coord, coordinator"})
    void bashCompletes(String program, String typed, String completed) throws Exception {
        assertEquals(completed, installed.run(0, "bash", "--norc", "-c", """
            source /opt/balsa/share/completion/$1
            compopt() { :; } # the builtin needs a terminal
            COMP_LINE="$1 $2"; COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            $(complete -p $1 | sed 's/.*-F //')
            echo "${COMPREPLY[@]}"
            """, "bash", program, typed));
    }

    @Test
    void aMissingJarIsNamedAndNoBuildIsTried() throws Exception {
        installed.run(0, "cp", "-r", "/opt/balsa", "a copy");
        assertTrue(installed.run(69, "bash", "--norc", "-c", "rm 'a copy'/lib/kv-*; 'a copy'/bin/balsa --version")
            .endsWith("unpack the distribution again"));
    }

    @ParameterizedTest
    @CsvSource({"balsa, kv", "mr, mapreduce"})
    void theJarOfAnotherVersionIsPassedOver(String program, String module) throws Exception {
        final Path other = installed.home().resolve("lib/" + module + "-0.0.1-all.jar");
        new ZipOutputStream(Files.newOutputStream(other)).close(); // whole and newer, but it cannot run
        try {
            final String help = installed.run(0, "/opt/balsa/bin/" + program, "--help");
            assertTrue(help.contains("Usage: " + program), help);
        } finally {
            Files.delete(other);
        }
    }

    @Test
    @Tag("processes")
    void mapReduceNeedsOnlyAJre() throws Exception {
        Files.writeString(root.resolve("words.txt"), "raft log raft\n");
        installed.withJreOnly().run(0, "/opt/balsa/bin/mr run wc --input words.txt --out out --reduces 1".split(" "));
        assertEquals(List.of("log", "1", "raft", "2"),
            List.of(Files.readString(root.resolve("out/mr-out-0")).split("\\s")));
    }

    private static String example(String name) throws IOException {
        return installed.relocate(Files.readString(installed.home().resolve("share/systemd/" + name)));
    }
}
