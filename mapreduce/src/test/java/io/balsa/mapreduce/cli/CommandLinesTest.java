package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Keeps the command lines working that scripts of users hold: add a line with each new option, and remove none. */
final class CommandLinesTest {
    /** Is only read, since a parse would leave its values in it. */
    private static final CommandLine ALL_COMMANDS = Main.commandLine();
    private static final String JOB = " wc --input FILE --input FILE --out DIR --reduces 10 --jar JAR --memory 256m "
        + "--split 64m --work DIR --lab --skip 1 --max-attempts 4 --task-timeout 10s --backups "
        + "--encoding windows-1252 -D NAME=VALUE";

    @ParameterizedTest
    @CsvFileSource(resources = "/4245c61a/options.txt")
    void keepsTheRecordedOptions(String line) {
        CommandLine command = ALL_COMMANDS;
        for (final String word : line.substring("mr ".length()).split(" ")) {
            if (word.startsWith("-")) {
                final OptionSpec option = command.getCommandSpec().optionsMap().get(word.split("=")[0]);
                assertEquals(word.split("=")[1], option == null ? "gone" : option.arity().toString(), word);
            } else {
                command = command.getSubcommands().get(word);
                assertNotNull(command, word);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "run wc --input FILE --out DIR",
        "run wc --input FILE FILE FILE --out DIR",
        "run" + JOB + " --workers 2 --processes --engine local --master local[*] --conf NAME=VALUE",
        "run --mapper CMD --combiner CMD --reducer CMD --file FILE --file FILE#NAME --input FILE FILE --out DIR",
        "submit --mapper CMD --reduces 0 --file FILE --input FILE --out DIR",
        "coordinator --dir DIR",
        "coordinator --id 0 --members 0=127.0.0.1:7610,1=127.0.0.1:7611 --listen 127.0.0.1:7600 --dir DIR --bootstrap "
            + "--lab --lease 10s",
        "worker --coordinators 127.0.0.1:7600,127.0.0.1:7601 --slots 2 --patience 10m --until-stdin-ends",
        "submit" + JOB + " --coordinators 127.0.0.1:7600 --slots 2 --wait --timeout 30s",
        "coordinator --id 3 --join 127.0.0.1:7600 --raft 127.0.0.1:7640 --replace 2 --dir DIR --log-writer calls",
        "coordinator --id 2 --dir DIR --rebuild --cluster-id ab --bind 0.0.0.0 --mtu 1400",
        "coordinator --id 2 --dir DIR --no-udp-offload",
        "member replace 2 3 127.0.0.1:7640 --coordinators 127.0.0.1:7600 --timeout 1m --json",
        "member upgrade --cluster-key-file FILE",
        "leader move 1",
        "worker --insecure",
        "status --members --json",
        "status --check --all",
        "keygen FILE",
        "status",
        "status JOB-ID --json --coordinators 127.0.0.1:7600 --timeout 10s",
        "cancel JOB-ID --coordinators 127.0.0.1:7600 --timeout 10s",
    })
    void staysValid(String line) {
        assertDoesNotThrow(() -> Main.commandLine().parseArgs(line.split(" ")));
    }
}
