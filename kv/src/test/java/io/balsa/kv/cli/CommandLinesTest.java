package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Keeps the command lines working that scripts of users hold: add a line with each new option, and remove none. */
@Tag("slow")
final class CommandLinesTest {
    /** Is only read, since a parse would leave its values in it. */
    private static final CommandLine ALL_COMMANDS = Main.commandLine();

    @ParameterizedTest
    @ValueSource(strings = {
        "cluster --dir DIR",
        "cluster --dir DIR --nodes 5 --port 7400 --raft-port 9000 --election-timeout 300ms --heartbeat 50ms "
            + "--snapshot-every 256MiB --keep-log 64MiB --log-segment 64MiB --disk-stall-timeout 5s "
            + "--durability forced",
        "node --id 0 --members 0=127.0.0.1:9000 --resp-port 7400 --dir DIR",
        "node --id 0 --members 0=127.0.0.1:9000,1=127.0.0.1:9001 --resp-port 7400 --dir DIR --bootstrap --bind 0.0.0.0 "
            + "--resp-bind 0.0.0.0 --advertise 127.0.0.1:7400 --cluster-name balsa --cluster-id 1f --aeron-dir DIR "
            + "--election-timeout 300ms --heartbeat 50ms --snapshot-every 256MiB --keep-log 64MiB --log-segment 64MiB "
            + "--disk-stall-timeout 5s --durability memory-quorum",
        "node --id 0 --members 0=127.0.0.1:9000 --resp-port 7400 --dir DIR --rebuild --unsafe-recover",
        "node --id 0 --resp-port 7400 --dir DIR --no-udp-offload",
        "node --id 0 --resp-port 7400 --dir DIR",
        "node --id 0 --resp-port 7400 --dir DIR --log-writer calls",
        "cluster --dir DIR --log-writer mapped",
        "cluster --dir DIR --insecure",
        "node --id 0 --resp-port 7400 --dir DIR --insecure",
        "node --id 3 --join 127.0.0.1:7400 --raft 127.0.0.1:9030 --resp-port 7403 --dir DIR --replace 2",
        "node --id 3 --join 127.0.0.1:7400,127.0.0.1:7401 --raft 127.0.0.1:9030 --resp-port 7403 --dir DIR --learner",
        "member list --json --cluster 127.0.0.1:7400 --timeout 5s",
        "member add 3 127.0.0.1:9030 --learner --json --cluster 127.0.0.1:7400 --timeout 10m",
        "member replace 2 3 127.0.0.1:9030 --json",
        "member remove 3 --json",
        "member move 3 127.0.0.1:9040 --json",
        "member cancel --json",
        "member upgrade --json",
        "cluster --dir DIR --tls-cert FILE --tls-key FILE --tls-ca FILE --tls-auth-clients",
        "node --id 0 --resp-port 7400 --dir DIR --tls-cert FILE --tls-key FILE --tls-ca FILE --tls-auth-clients",
        "user list --tls --tls-ca FILE --tls-cert FILE --tls-key FILE --user NAME --password-file FILE",
        "user set NAME --rights read,write --new-password-file FILE --on --cluster-key-file FILE",
        "user set NAME --off",
        "user delete NAME",
        "init DIR",
        "keygen FILE",
        "import --from 127.0.0.1:6379",
        "get KEY --reads leader",
        "get KEY --reads anywhere",
        "mget KEY KEY --reads 2s",
        "scan --reads stale",
        "completion",
        "node --id 0 --resp-port 7400 --dir DIR --discover 127.0.0.1:7401 --config /dev/null --print-config",
        "leader move",
        "leader move 1 --json --cluster 127.0.0.1:7400 --timeout 5s",
        "put KEY VALUE --cluster 127.0.0.1:7400,127.0.0.1:7401 --timeout 5s",
        "get KEY --cluster 127.0.0.1:7400 --timeout 5s",
        "get --raw KEY",
        "mget KEY KEY --cluster 127.0.0.1:7400 --timeout 5s",
        "append KEY VALUE --cluster 127.0.0.1:7400 --timeout 5s",
        "delete KEY --cluster 127.0.0.1:7400 --timeout 5s",
        "cas KEY EXPECTED VALUE --cluster 127.0.0.1:7400 --timeout 5s",
        "cas --absent KEY VALUE",
        "incr KEY",
        "incr KEY 5 --cluster 127.0.0.1:7400 --timeout 5s",
        "scan",
        "scan PREFIX --limit 10 --cluster 127.0.0.1:7400 --timeout 5s",
        "scan --json PREFIX",
        "status --check --all",
        "help log dump",
        "status --json --cluster 127.0.0.1:7400 --timeout 5s",
        "snapshot take --at 127.0.0.1:7400,127.0.0.1:7401 --cluster 127.0.0.1:7400 --timeout 10m",
        "snapshot list DIR",
        "snapshot verify DIR",
        "backup save FILE --at 127.0.0.1:7400 --cluster 127.0.0.1:7400 --timeout 10m",
        "backup verify FILE",
        "backup restore FILE --dir DIR --cluster-name NAME --nodes 3 --port 7400 --raft-port 9000",
        "backup restore FILE --dir DIR --cluster-name NAME --id 0 --members 0=127.0.0.1:9000 --founding 1f",
        "group status --check --all --cluster 127.0.0.1:9100 --cluster-name NAME --key-file FILE --timeout 5s",
        "group member replace 2 3 127.0.0.1:9030 --json --cluster 127.0.0.1:9100,127.0.0.1:9101",
        "group leader move 1 --cluster 127.0.0.1:9100",
        "group priority 0=2 1=1 --cluster 127.0.0.1:9100",
        "group lease 250ms --cluster 127.0.0.1:9100",
        "group snapshot --cluster 127.0.0.1:9100",
        "group backup save FILE --at 127.0.0.1:9101 --cluster 127.0.0.1:9100",
        "group backup verify FILE",
        "group backup restore FILE --members 0=127.0.0.1:9000 --dir 0=DIR --founding 1f --durability memory-quorum",
        "group keygen NAME FILE --keys FILE --rights query,submit --prefix orders-",
        "log dump DIR",
        "log verify DIR",
        "log stats DIR",
    })
    void staysValid(String line) {
        assertDoesNotThrow(() -> Main.commandLine(line.split(" ")).parseArgs(line.split(" ")));
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/4245c61a/options.txt")
    void keepsTheRecordedOptions(String line) {
        CommandLine command = ALL_COMMANDS;
        for (final String word : line.substring("balsa ".length()).split(" ")) {
            if (word.startsWith("-")) {
                final OptionSpec option = command.getCommandSpec().optionsMap().get(word.split("=")[0]);
                assertEquals(word.split("=")[1], option == null ? "gone" : option.arity().toString(), word);
            } else {
                command = command.getSubcommands().get(word);
                assertNotNull(command, word);
            }
        }
    }

    @Test
    void keepsTheRecordedSettingsAndExitStatuses() throws Exception {
        final List<String> now = NodeNames.written();
        for (final String line : Files.readAllLines(Path.of("src/test/resources/4245c61a/settings.txt"))) {
            assertTrue(now.contains(line), line);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "leader       | move",
        "member       | one of list, add, replace, remove, move, cancel and upgrade",
        "user         | one of list, set and delete",
        "snapshot     | one of take, list and verify",
        "backup       | one of save, verify, restore and rescue",
        "log          | one of dump, verify and stats",
        "group        | one of status, member, leader, priority, lease, version, snapshot, backup and keygen",
        "group backup | one of save, verify and restore",
    })
    void aMissingSubcommandIsNamed(String line, String missing) {
        final String[] words = line.split(" ");
        final Runnable command = Main.commandLine(words).parseArgs(words).asCommandLineList().getLast().getCommand();
        assertEquals(missing + " is missing", assertThrows(ParameterException.class, command::run).getMessage());
    }

    @Test
    void onlyTheCommandThatIsNamedIsDescribed() {
        final Set<String> all = ALL_COMMANDS.getSubcommands().keySet();
        assertTrue(all.containsAll(Set.of("node", "get", "help")), all.toString());
        for (final String name : all) {
            assertEquals(Set.of("help", "completion").contains(name) ? all : Set.of(name),
                Main.commandLine(name).getSubcommands().keySet());
        }
        assertEquals(all, Main.commandLine("--help").getSubcommands().keySet());
    }
}
