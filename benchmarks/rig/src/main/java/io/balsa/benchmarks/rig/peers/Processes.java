package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;

import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;

/** Nodes, each a process; they end with this one. */
public final class Processes implements Nodes {
    private final IntFunction<List<String>> commands;
    private final Child[] running;
    private long deadCpuNs;

    /** The command line of each node. */
    Processes(IntFunction<List<String>> commands) {
        this(Subject.NODES, commands);
    }

    Processes(int count, IntFunction<List<String>> commands) {
        this.running = new Child[count];
        this.commands = commands;
    }

    /** Each node a JVM with the options and libraries of this one. */
    static Processes ofJvms(Contender contender, Setting setting) {
        return new Processes(id -> jvm(contender, id, setting));
    }

    /** The command line of one such JVM. */
    static List<String> jvm(Contender contender, int id, Setting setting) {
        return Jvm.of(NodeProcess.class, ManagementFactory.getRuntimeMXBean().getInputArguments()).with(contender, id)
            .with(setting.arguments()).words();
    }

    @Override
    public void start() throws IOException {
        for (int id = 0; id < running.length; id++) {
            start(id);
        }
    }

    public void start(int id) throws IOException {
        running[id] = Launch.of(commands.apply(id)).outputTo(Redirect.DISCARD).errorsTo(Redirect.INHERIT).start();
    }

    /** As {@code kill -9} does; returns when the process is gone. */
    public synchronized void kill(int id) {
        if (isAlive(id)) {
            deadCpuNs += running[id].cpuNs();
            running[id].kill();
        }
    }

    boolean isAlive(int id) {
        return running[id] != null && running[id].isAlive();
    }

    @Override
    public synchronized long otherCpuNs() {
        long sum = deadCpuNs;
        for (Child process : running) {
            sum += process == null ? 0 : process.cpuNs();
        }
        return sum;
    }

    @Override
    public void close() {
        for (Child process : running) {
            if (process != null) {
                process.close();
            }
        }
    }
}
