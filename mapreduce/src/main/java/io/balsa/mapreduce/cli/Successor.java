package io.balsa.mapreduce.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.cli.OwnJvm;
import jnr.ffi.LibraryLoader;

/**
 * Runs the command line of this process anew in its place: a new JVM with the same process id, streams and
 * environment. All threads of the old one end, also those that do not listen to an interrupt.
 */
final class Successor {
    private static final int STDERR = 2;
    private static final int CLOSE_ON_EXEC = 4;

    private Successor() {
    }

    /** What is called of the C library. */
    public interface LibC {
        /** Returns only if it fails. */
        int execv(String path, String[] arguments);

        /** Marks open files, or closes them. */
        int close_range(int first, int last, int flags);
    }

    /** Returns only if this system cannot replace a process. */
    static void takeOver(List<String> arguments) {
        final List<String> command = new ArrayList<>();
        final Optional<String[]> own = ProcessHandle.current().info().arguments();
        if (own.isPresent()) {
            command.add(OwnJvm.executable());
            command.addAll(List.of(own.get()));
        } else { // the second choice: it repeats JAVA_TOOL_OPTIONS and its kin, and some agents refuse to load twice
            command.addAll(OwnJvm.command(Main.class));
            command.addAll(arguments);
        }
        try {
            final LibC c = LibraryLoader.create(LibC.class).load("c");
            closeFiles(c);
            c.execv(command.getFirst(), command.toArray(String[]::new));
        } catch (final UnsatisfiedLinkError | RuntimeException e) {
            System.getLogger(Successor.class.getName()).log(System.Logger.Level.DEBUG, "no execv", e);
        }
    }

    private static void closeFiles(LibC c) {
        try {
            c.close_range(STDERR + 1, -1, CLOSE_ON_EXEC);
        } catch (final UnsatisfiedLinkError e) {
            // an older system: a few files stay open in the new process
        }
    }
}
