package io.balsa.benchmarks.rig;

import java.time.Duration;
import java.util.List;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.OptionParser;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.PlanOptions;
import io.balsa.benchmarks.rig.scenarios.LeaseReads;
import io.balsa.benchmarks.rig.scenarios.QueryCosts;
import io.balsa.benchmarks.rig.scenarios.ReadPlaces;
import io.balsa.benchmarks.rig.scenarios.Rig;
import io.balsa.benchmarks.rig.scenarios.groups.GroupsJob;
import io.balsa.benchmarks.rig.scenarios.groups.GroupsPlan;
import io.balsa.benchmarks.rig.scenarios.groups.GroupsReport;
import io.balsa.benchmarks.rig.scenarios.overload.CallerProcess;
import io.balsa.benchmarks.rig.scenarios.overload.Overload;
import io.balsa.benchmarks.rig.scenarios.overload.OverloadPlan;
import io.balsa.benchmarks.rig.scenarios.overload.SlowGroup;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** Turns the command line of {@code benchmarks/bin/rig} into a benchmark, and runs it. */
@Command(name = "rig", description = {"Measures Balsa beside other engines, or runs one of the commands below.",
    "Warm JVMs take short turns in shuffled order. A sample counts once all three members have applied its commands, "
        + "and a ratio is the median of neighbouring turns, with its quartiles."})
public final class RigCommands {
    @Mixin
    final PlanOptions options = new PlanOptions();

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = CommandLine.ScopeType.INHERIT,
        description = "print this text")
    boolean help;

    private List<String> words = List.of();

    /** Prints its progress on standard error, and its result on standard output. */
    public interface Benchmark {
        void run() throws Exception;
    }

    /** Ends with status 2 for a wrong command line, and with 1 if a system has failed in every start. */
    public static void main(String[] args) throws Exception {
        final Benchmark benchmark;
        try {
            benchmark = parse(List.of(args));
        } catch (IllegalArgumentException e) {
            System.err.println("rig: " + e.getMessage() + "; see --help");
            System.exit(ExitStatus.USAGE);
            return;
        }
        benchmark.run();
    }

    /** Returns what the words ask for, or throws an {@link IllegalArgumentException} of one line. */
    public static Benchmark parse(List<String> words) {
        final RigCommands rig = new RigCommands();
        rig.words = words;
        final ParseResult given = OptionParser.parse(rig, words);
        final CommandLine command = given.asCommandLineList().getLast();
        if (given.isUsageHelpRequested() || command.isUsageHelpRequested()) {
            return () -> command.usage(System.out);
        }
        if (!given.hasSubcommand()) {
            final Plan plan = rig.options.plan(given);
            return () -> Rig.compare(plan, words);
        }
        OptionParser.require(given.matchedOptions().isEmpty(), command.getCommandName() + " must be the first word");
        try {
            new CommandLine.RunLast().execute(given);
            return command.getExecutionResult();
        } catch (CommandLine.ExecutionException e) {
            throw e.getCause() instanceof IllegalArgumentException refused ? refused : e;
        }
    }

    @Command(description = "What a read costs the leader as reads move to other members.")
    Benchmark reads(@Parameters(paramLabel = "REPEATS") int repeats) {
        return () -> ReadPlaces.run(repeats);
    }

    @Command(description = "A read by lease beside one by a round, with 20 ms between hosts.")
    Benchmark lease() {
        return LeaseReads::run;
    }

    @Command(description = "What long queries and 1,000 waiting queries cost commands.", showDefaultValues = true)
    Benchmark queries(@Parameters(paramLabel = "ROUNDS", arity = "0..1", defaultValue = "6") int rounds,
                      @Parameters(paramLabel = "TURN_MS", arity = "0..1", defaultValue = "1000") int turnMs) {
        OptionParser.require(rounds > 0 && turnMs > 0 && turnMs <= 10_000,
            "ROUNDS must be positive, and TURN_MS between 1 and 10000");
        return () -> QueryCosts.run(rounds, Duration.ofMillis(turnMs));
    }

    @Command(description = "What a group completes of several times the load that it can serve.",
        showDefaultValues = true)
    Benchmark overload(@Mixin OverloadPlan plan) {
        plan.check();
        if (plan.hasCallerProcess()) {
            return () -> System.exit(CallerProcess.run(plan, words.subList(1, words.size())));
        }
        return () -> Overload.run(plan, hasKeys -> new SlowGroup(hasKeys, plan.callBytes));
    }

    @Command(description = "The rate of many groups on three hosts, beside other engines.", showDefaultValues = true)
    Benchmark groups(@Mixin GroupsPlan.Rates plan) {
        plan.check();
        return () -> GroupsJob.runAll(plan, plan.systems, words, all -> GroupsReport.rates(plan, all, System.out));
    }

    @Command(name = GroupsPlan.Delays.COMMAND, showDefaultValues = true,
        description = "How much later than the leader a follower applies a lone command: single members, and hosts.")
    Benchmark followers(@Mixin GroupsPlan.Delays plan) {
        plan.check();
        return () -> GroupsJob.runAll(plan, List.of(Contender.BALSA), words,
            all -> GroupsReport.delays(plan, all, System.out));
    }

    @Command(name = GroupsPlan.Costs.COMMAND, showDefaultValues = true,
        description = "What many groups cost three host processes: idle, loaded, after a kill, and beside a fault.")
    Benchmark groupCosts(@Mixin GroupsPlan.Costs plan) {
        plan.check();
        return () -> GroupsJob.runAll(plan, List.of(Contender.SEALED), words,
            all -> GroupsReport.costs(plan, all, System.out));
    }
}
