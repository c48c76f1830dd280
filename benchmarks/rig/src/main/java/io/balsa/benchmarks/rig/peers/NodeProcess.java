package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.util.Arrays;
import java.util.logging.Level;
import java.util.logging.Logger;

/** One node as a process. It ends when its standard input does, that is, with the process that started it. */
public final class NodeProcess {
    private NodeProcess() {
    }

    /** Arguments: the system, the node's id and a {@link Setting}. */
    public static void main(String[] args) {
        Logger.getLogger("").setLevel(Level.SEVERE); // of libraries
        try {
            run(args);
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1); // whatever threads a library has started by now
        }
    }

    private static void run(String[] args) throws Exception {
        final Contender contender = Contender.named(args[0]);
        final int id = Integer.parseInt(args[1]);
        final Setting setting = Setting.parse(Arrays.asList(args).subList(2, args.length));
        final Thread ending = new Thread(NodeProcess::endWithInput, "end");
        ending.setDaemon(true);
        ending.start();
        if (Ports.ON_HOSTS) {
            final Gate gate = new Gate(true);
            final RestartableMember member = new RestartableMember(contender, id, setting, gate);
            Thread.ofPlatform().name("control").start(member::serve);
            gate.serve(id, member);
        } else if (contender.hasMembers()) {
            final Gate gate = new Gate(KeySpace.OF_THIS_JVM.isGiven());
            final Member member = contender.member(id, setting, gate);
            SnapshotRequests.follow(id, setting, member::snapshot);
            if (KeySpace.OF_THIS_JVM.isGiven()) {
                HeapRequests.follow(id, setting);
            }
            gate.serve(id, member);
        } else {
            contender.node(id, setting, Layout.PROCESSES);
            ending.join();
        }
    }

    public static void endWithInput() {
        try {
            while (System.in.read() >= 0) {
                Thread.onSpinWait();
            }
        } catch (IOException e) {
            System.err.println("standard input: " + e.getMessage());
        }
        Runtime.getRuntime().halt(0);
    }
}
