package io.balsa.benchmarks.rig.scenarios.overload;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.hosts.Responder;
import io.balsa.benchmarks.rig.peers.NodeProcess;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.plan.OptionParser;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.node.shared.ExitStatus;

/**
 * Runs {@link Overload} and its clients in a process of their own, which starts a {@link GroupProcess}. The rig's
 * process cannot serve for that: it stays in its network, and the user's shell would take a throttle for Ctrl-Z.
 */
public final class CallerProcess {
    private static final int GROUP_HOST = 0;
    private static final int CALLER_HOST = 1;

    private CallerProcess() {
    }

    /** Runs the plan that these options gave, and returns the exit status. */
    public static int run(OverloadPlan plan, List<String> options) throws IOException, InterruptedException {
        if (plan.link == null) {
            return await(jvm(CallerProcess.class), options, jvm(GroupProcess.class));
        }
        final Optional<String> obstacle = Hosts.obstacle();
        if (obstacle.isPresent()) {
            System.err.println("rig: " + obstacle.get());
            return ExitStatus.FAILED;
        }
        try (Hosts hosts = twoHosts()) {
            hosts.use(Link.parse(plan.link));
            return await(hosts.on(CALLER_HOST, jvm(CallerProcess.class)), options, hosts.on(GROUP_HOST,
                jvm(GroupProcess.class, "-D" + Ports.ADDRESS_PROPERTY + '=' + Hosts.address(GROUP_HOST))));
        }
    }

    /** The emulator's file goes as soon as it runs, so that Ctrl-C leaves none. */
    private static Hosts twoHosts() throws IOException {
        try (Scratch scratch = new Scratch()) {
            return Hosts.create(2, scratch.resolve(""));
        }
    }

    private static List<String> jvm(Class<?> main, String... further) {
        final List<String> options = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        options.addAll(List.of(further));
        return Jvm.of(main, options).words();
    }

    private static int await(List<String> callers, List<String> options, List<String> group)
        throws IOException, InterruptedException {
        try (Child process = Launch.of(callers).with(options.size()).with(options).with(group)
            .outputTo(Redirect.INHERIT).errorsTo(Redirect.INHERIT).start()) {
            return process.awaitExit();
        }
    }

    /** Takes the number of the plan's words, those words, and the command line of the group's process. */
    public static void main(String[] args) throws IOException {
        Thread.ofPlatform().daemon().name("end").start(NodeProcess::endWithInput);
        NodeLogs.warningsOnly();
        final int groupAt = 1 + Integer.parseInt(args[0]);
        final OverloadPlan plan = new OverloadPlan();
        OptionParser.parse(plan, List.of(args).subList(1, groupAt));
        plan.check();
        try (Responder group = new Responder("the group's process", List.of(args).subList(groupAt, args.length))) {
            Overload.run(plan, hasKeys -> new GroupProcess(group, hasKeys, plan.callBytes));
        }
    }
}
