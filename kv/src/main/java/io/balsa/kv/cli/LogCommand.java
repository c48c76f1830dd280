package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

import io.balsa.admin.OptionNames;
import io.balsa.cli.DataDirectory;
import io.balsa.cli.ParentCommand;
import io.balsa.cli.UsageException;
import io.balsa.kv.store.CommandWords;
import io.balsa.mmap.LogDump;
import io.balsa.mmap.LogStats;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.shared.tools.DumpQuery;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Looks at a node's data without the node. Changes nothing. */
@Command(name = "log", description = "Inspects a node's directory; changes nothing.",
    subcommands = {LogCommand.Dump.class, LogCommand.Verify.class, LogCommand.Stats.class})
final class LogCommand extends ParentCommand {
    @Command(name = "dump",
        description = "Prints the vote, every entry and every other record, one a line. Times are in UTC.")
    static final class Dump implements Callable<Integer> {
        @Parameters(paramLabel = "DIR", converter = DataDirectory.OfMember.class, description = "a node's directory")
        private Path dir;

        @Option(names = "--entry", paramLabel = "INDEX", description = "prints only this entry, with its command")
        private Long entry;

        @Option(names = "--grep", paramLabel = "TEXT", description = "prints only the entries whose whole command or "
            + "time contains TEXT, in upper or lower case, each with its keys, values and time")
        private String text;

        @Override
        public Integer call() {
            if (entry != null && text != null) {
                throw new UsageException("--entry and --grep exclude each other; give one of them");
            }
            final DumpQuery query = new DumpQuery(entry == null ? OptionalLong.empty() : OptionalLong.of(entry),
                Optional.ofNullable(text), entry == null && text == null ? CommandWords::nameOf : CommandWords::of);
            if (LogDump.dump(dir, query, Results::line) || query.isWhole()) {
                return ExitStatus.OK;
            }
            Messages.error("the log in " + dir + " has no entry " + (entry == null ? "with '" + text + "'" : entry)
                + "; `balsa log stats` gives its range");
            return ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "verify",
        description = "Checks what a start would check. Prints what is wrong, one a line, and ends with status 1, or "
            + "prints ok.")
    static final class Verify implements Callable<Integer> {
        @Parameters(paramLabel = "DIR", converter = DataDirectory.OfMember.class, description = "a node's directory")
        private Path dir;

        @Override
        public Integer call() {
            final List<String> findings = LogVerify.verify(dir);
            findings.stream().map(OptionNames::translate).forEach(Results::line);
            if (findings.isEmpty()) {
                Results.line("ok");
            }
            return findings.isEmpty() ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "stats", description = "Prints how many entries there are, in which terms, segments and bytes.")
    static final class Stats implements Callable<Integer> {
        @Parameters(paramLabel = "DIR", converter = DataDirectory.OfMember.class, description = "a node's directory")
        private Path dir;

        @Override
        public Integer call() {
            LogStats.read(dir).lines().forEach(Results::line);
            return ExitStatus.OK;
        }
    }
}
