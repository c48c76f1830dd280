package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.OwnJvm;

/**
 * How this very program is started again, with its JVM, the options and the jar.
 *
 * @param java        the java executable and all words before the arguments of {@code balsa}
 * @param environment of this process
 */
record OwnProgram(List<String> java, Map<String, String> environment) {
    /** Set by {@code kv/bin/balsa} to its own path. */
    private static final String LAUNCHER = "BALSA_LAUNCHER";
    /** What the launcher heeds, and a pasted line has to say again. */
    private static final List<String> SETTINGS = List.of("BALSA_JAVA", "BALSA_OPTS");

    static OwnProgram running() {
        return new OwnProgram(OwnJvm.command(Main.class), System.getenv());
    }

    /** Returns the words that start it with these arguments. */
    List<String> words(List<String> arguments) {
        final List<String> words = new ArrayList<>(java);
        words.addAll(arguments);
        return words;
    }

    /** Returns a line that starts it with these arguments when it is pasted into a shell. */
    String line(List<String> arguments) {
        final String launcher = environment.get(LAUNCHER);
        if (launcher == null) {
            return keySetting() + ShellWords.line(words(arguments));
        }
        final StringBuilder line = new StringBuilder(keySetting());
        for (final String name : SETTINGS) {
            final String value = environment.getOrDefault(name, "");
            if (!value.isEmpty()) {
                line.append(name).append('=').append(ShellWords.quoted(value)).append(' ');
            }
        }
        return line.append(ShellWords.quoted(launcher)).append(' ').append(ShellWords.line(arguments)).toString();
    }

    /**
     * Repeats where the cluster key comes from, without showing it. A shell that lacks the key's variable passes an
     * empty one, which is refused.
     */
    private String keySetting() {
        final String file = environment.get(ClusterKey.FILE_VARIABLE);
        if (file != null) {
            return ClusterKey.FILE_VARIABLE + "=" + ShellWords.quoted(Path.of(file).toAbsolutePath().toString()) + " ";
        }
        final String name = ClusterKey.VARIABLE;
        return environment.containsKey(name) ? name + "=\"$" + name + "\" " : "";
    }
}
