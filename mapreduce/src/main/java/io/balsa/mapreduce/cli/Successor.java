package io.balsa.mapreduce.cli;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
        final String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        final List<String> command = new ArrayList<>();
        command.add(java);
        command.addAll(ProcessHandle.current().info().arguments().map(List::of).orElseGet(() -> rebuild(arguments)));
        try {
            final LibC c = LibraryLoader.create(LibC.class).load("c");
            closeFiles(c);
            c.execv(java, command.toArray(String[]::new));
        } catch (final UnsatisfiedLinkError | RuntimeException e) {
            System.getLogger(Successor.class.getName()).log(System.Logger.Level.DEBUG, "no execv", e);
        }
    }

    /**
     * Rebuilds a command line that the system does not tell. This is the second choice, since it repeats the options
     * of JAVA_TOOL_OPTIONS and its kin, and some agents refuse to be loaded twice.
     */
    private static List<String> rebuild(List<String> arguments) {
        final List<String> command = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        final String classPath = System.getProperty("java.class.path");
        if (classPath.endsWith(".jar") && !classPath.contains(File.pathSeparator)) {
            command.addAll(List.of("-jar", classPath)); // which also opens to it what its manifest asks for
        } else {
            command.addAll(List.of("-cp", classPath, Main.class.getName()));
        }
        command.addAll(arguments);
        return command;
    }

    private static void closeFiles(LibC c) {
        try {
            c.close_range(STDERR + 1, -1, CLOSE_ON_EXEC);
        } catch (final UnsatisfiedLinkError e) {
            // an older system: a few files stay open in the new process
        }
    }
}
