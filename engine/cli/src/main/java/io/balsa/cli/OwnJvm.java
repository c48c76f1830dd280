package io.balsa.cli;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Makes the command line that starts this program in another JVM. */
public final class OwnJvm {
    private OwnJvm() {
    }

    /** Returns the path of this JVM's {@code java}. */
    public static String executable() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns the words before the program's arguments, with the options that this JVM has. */
    public static List<String> command(Class<?> main) {
        return command(ManagementFactory.getRuntimeMXBean().getInputArguments(), main);
    }

    /** Returns the words before the program's arguments, with these options of the JVM. */
    public static List<String> command(List<String> options, Class<?> main) {
        final List<String> words = new ArrayList<>(List.of(executable()));
        words.addAll(options);
        final String classPath = System.getProperty("java.class.path");
        if (classPath.endsWith(".jar") && System.getProperty("sun.java.command", "").startsWith(classPath)) {
            // Only with -jar does the JVM heed the manifest, which opens what Agrona and Chronicle need.
            words.addAll(List.of("-jar", Path.of(classPath).toAbsolutePath().toString()));
        } else {
            words.addAll(List.of("-cp", classPath, main.getName()));
        }
        return List.copyOf(words);
    }
}
