package io.balsa.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;

/** A process that tries to start a member once. It ends by itself only if the attempt leaves no thread behind. */
final class OneStart {
    private OneStart() {
    }

    public static void main(String[] args) {
        try {
            BalsaNode.of(0, Map.of(0, args[0]), Path.of(args[1])).bootstrap(true)
                .start((index, term, command, offset, length) -> null);
            System.out.println("started");
        } catch (RuntimeException e) {
            System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    /** Returns what the process said, once it has ended. */
    static String inAnotherProcess(boolean withFlags, String address, Path dir)
        throws IOException, InterruptedException {
        final Launch jvm =
            withFlags ? Jvm.withFlags(OneStart.class, "-Xmx256m") : Jvm.withoutFlags(OneStart.class, "-Xmx256m");
        return jvm.with(address, dir).errorsApart().run().output().strip();
    }
}
