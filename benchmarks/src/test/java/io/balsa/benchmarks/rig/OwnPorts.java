package io.balsa.benchmarks.rig;

/** Moves the {@link Ports} of this JVM's nodes away from those of other test runs. */
final class OwnPorts {
    private OwnPorts() {
    }

    static void claim() {
        System.setProperty(Ports.PROPERTY, Integer.toString(Ports.firstFor(ProcessHandle.current().pid())));
    }
}
