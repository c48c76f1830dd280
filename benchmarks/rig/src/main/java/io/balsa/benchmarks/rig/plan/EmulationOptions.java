package io.balsa.benchmarks.rig.plan;

import static io.balsa.benchmarks.rig.plan.OptionParser.require;
import static io.balsa.benchmarks.rig.plan.OptionParser.requireWithin;
import static io.balsa.benchmarks.rig.plan.PlanOptions.DEFAULT;

import java.util.List;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.plan.Emulation.Stalled;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Holds the options for emulated disks and state machines, and refuses a plan that would ignore them. */
final class EmulationOptions {
    @Option(names = "--disk-us", paramLabel = "US", description = "emulates a disk for each member: files in memory, "
        + "and a force that sleeps so long, such as 100; needs cc")
    int diskUs;
    @Option(names = "--stalls", paramLabel = "WHERE", description = "none; leader; follower; all: whose emulated disks "
        + "stall. Open loops count the stalls that callers feel (default: none)")
    List<Stalled> stalled = List.of(Stalled.NONE);
    @Option(names = "--stall-every", paramLabel = "N", description = "one of so many forces stalls" + DEFAULT)
    int oneIn = 400;
    @Option(names = "--stall-ms", paramLabel = "MS", description = "the length of a stall" + DEFAULT)
    int stallMs = 20;
    @Option(names = "--stall-seed", paramLabel = "N", description = "picks the forces that stall" + DEFAULT)
    long seed = 1;
    @Option(names = "--apply-ms", paramLabel = "MS", description = "emulates a state machine that sleeps so long for "
        + "each command; 0,2 also tells what 2 ms add (default: 0)")
    List<Double> applyMs = List.of(0.0);

    boolean emulates() {
        return diskUs > 0 || applyMs.stream().anyMatch(ms -> ms > 0);
    }

    /** Returns each combination of stalls and state machine. */
    List<Emulation> emulations(ParseResult given) {
        require(!stalled.isEmpty() && !applyMs.isEmpty(), "--stalls and --apply-ms need a value");
        if (given.hasMatchedOption("--disk-us")) {
            requireWithin("--disk-us", diskUs, 1, 100_000);
        }
        require(diskUs > 0 || !hasStalls(), "--stalls needs --disk-us, such as 100");
        for (String name : List.of("--stall-every", "--stall-ms", "--stall-seed")) {
            require(hasStalls() || !given.hasMatchedOption(name), name + " needs --stalls");
        }
        requireWithin("--stall-every", oneIn, 1, 1_000_000);
        requireWithin("--stall-ms", stallMs, 1, 10_000);
        applyMs.forEach(ms -> requireWithin("--apply-ms", ms, 0, 100));
        return stalled.stream().flatMap(where -> applyMs.stream()
            .map(ms -> new Emulation(diskUs * 1000L, where, oneIn, stallMs * 1_000_000L, seed, Math.round(ms * 1e6))))
            .distinct().toList();
    }

    void requireFit(Plan plan) {
        if (!emulates()) {
            return;
        }
        final String option = diskUs > 0 ? "--disk-us" : "--apply-ms";
        require(List.of(Layout.JVM, Layout.PROCESSES).containsAll(plan.layouts()) && plan.kills() == 0,
            option + " needs --layout jvm or processes, without --kills");
        for (Contender system : plan.systems()) {
            require(system.takesEmulation(), option + " is for Balsa and jgroups-raft: leave out " + system);
        }
        require(diskUs == 0 || !plan.durable().contains(false), "--disk-us needs --durability forced");
        require(!plan.startsCold() || plan.emulations().size() == 1,
            "--warmup-cap 0 takes one value each of --stalls and --apply-ms, since a JVM is young only once");
        for (int rate : plan.rates()) {
            require(!hasStalls() || (long) rate * stallMs >= 2000,
                "at --rates " + rate + " a stall could pass between two calls: raise the rate or --stall-ms");
            require(applyMs.stream().allMatch(ms -> rate * ms < 1000),
                "the state machine cannot keep up with --rates " + rate + ": lower the rate or --apply-ms");
        }
    }

    private boolean hasStalls() {
        return stalled.stream().anyMatch(where -> where != Stalled.NONE);
    }
}
