package io.balsa.benchmarks.rig.peers;

import io.balsa.raft.testkit.FreePorts;

/** Moves the {@link Ports} of this JVM's nodes away from those of other test runs. */
public final class OwnPorts {
    private OwnPorts() {
    }

    public static void claim() {
        System.setProperty(Ports.PROPERTY, Integer.toString(FreePorts.neighbours(30)));
    }
}
