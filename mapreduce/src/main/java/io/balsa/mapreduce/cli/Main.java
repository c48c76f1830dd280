package io.balsa.mapreduce.cli;

import java.time.Duration;

import io.balsa.admin.OptionNames;
import io.balsa.cli.AmountConverters;
import io.balsa.cli.CompletionCommand;
import io.balsa.cli.GroupOptions;
import io.balsa.cli.KeygenCommand;
import io.balsa.cli.LastResort;
import io.balsa.cli.LeaderCommand;
import io.balsa.cli.MemberCommand;
import io.balsa.cli.ProcessDefaults;
import io.balsa.cli.UrlPasswords;
import io.balsa.cli.UsageException;
import io.balsa.cli.VerbatimCommandLine;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.wire.CoordinatorUnavailable;
import io.balsa.mapreduce.worker.Carriers;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Jobs from the shell. Results go to stdout, messages and progress to stderr. */
@Command(name = "mr", mixinStandardHelpOptions = true, scope = ScopeType.INHERIT, version = "mr 3.0.0",
    description = "MapReduce, on this machine alone or on a service that survives its coordinator.",
    resourceBundle = "io.balsa.mapreduce.cli.help",
    subcommands = {RunCommand.class, CoordinatorCommand.class, WorkerCommand.class, SubmitCommand.class,
        StatusCommand.class, CancelCommand.class, MemberCommand.class, LeaderCommand.class, KeygenCommand.class,
        CompletionCommand.class},
    exitCodeListHeading = "Exit status:%n",
    exitCodeList = {"0:done", "1:the job has failed or was cancelled; the coordinators are not well",
        "2:wrong command line or job; a change of members was refused",
        "3:no coordinator answered in time", "4:this machine cannot do it",
        "69:no JDK was found, it refused its options, or Balsa could not be built"})
public final class Main implements Runnable {
    @Spec
    private CommandSpec spec;

    /** Runs one command and ends the process with its exit status. */
    public static void main(String[] args) {
        ProcessDefaults.apply("mr");
        Carriers.addSpares();
        if (args.length > 0 && args[0].equals("coordinator")) { // elsewhere a task may fill the heap, and fail alone
            LastResort.install("mr");
        }
        int status = ExitStatus.FAILED;
        try {
            status = commandLine().execute(args);
        } catch (final RuntimeException | Error e) { // the JVM would end with status 1, which is an answer
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        } finally {
            System.exit(status);
        }
    }

    static CommandLine commandLine() {
        final CommandLine mr = new VerbatimCommandLine(new Main(), GroupOptions.factory(CoordinatorsOptions::new));
        HadoopOptions.addRefusedTo(mr.getSubcommands().get("run").getCommandSpec());
        HadoopOptions.addRefusedTo(mr.getSubcommands().get("submit").getCommandSpec());
        return mr.registerConverter(Duration.class, new AmountConverters.Time())
            .setParameterExceptionHandler(Main::onMistake)
            .setExecutionExceptionHandler((failure, command, parsed) -> statusOf(failure))
            .setExitCodeExceptionMapper(unforeseen -> ExitStatus.FAILED);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    /** A message on stderr. */
    static void say(String message) {
        System.err.println("mr: " + Printable.line(UrlPasswords.hide(message)));
    }

    private static int statusOf(Exception failure) throws Exception {
        if (ThreadGuard.unmask(failure) instanceof OutOfMemoryError error) {
            throw error;
        }
        final int status = switch (failure) {
            case InvalidJobException mistake -> ExitStatus.USAGE;
            case UsageException mistake -> ExitStatus.USAGE;
            case IllegalArgumentException mistake -> ExitStatus.USAGE;
            case CoordinatorUnavailable nobody -> ExitStatus.UNAVAILABLE;
            case RaftException trouble -> ExitStatus.FAILED;
            default -> throw failure; // nobody foresaw it: the stack trace is what helps
        };
        say(translate(String.valueOf(failure.getMessage())).lines().findFirst()
            .orElse("no reason was given"));
        return status;
    }

    /** Returns a message of the engine with the options and commands of this program. */
    static String translate(String message) {
        return OptionNames.translate(message).replace("'keygen'", "'mr keygen'");
    }

    private static int onMistake(ParameterException mistake, String[] args) {
        final String what = String.valueOf(mistake.getMessage()).lines().findFirst().orElse("wrong command line")
            .replace("for option option ", "for option "); // picocli doubles the word
        say(UrlPasswords.hide(what, args) + "; '" + mistake.getCommandLine().getCommandSpec().qualifiedName()
            + " --help' tells more");
        return ExitStatus.USAGE;
    }
}
