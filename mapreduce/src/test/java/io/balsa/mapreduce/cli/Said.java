package io.balsa.mapreduce.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Poll;

/** Holds the exit status and the output of a command that ran in this process. */
record Said(int status, String out, String err) {
    /** Runs a command at these coordinators. */
    static Said at(String coordinators, String... arguments) {
        return by(asking(coordinators, arguments));
    }

    /** Adds the coordinators to a command, and the tests' patience unless the command has a timeout. */
    static String[] asking(String coordinators, String... arguments) {
        final List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--coordinators", coordinators));
        if (!all.contains("--timeout")) {
            all.addAll(List.of("--timeout", Poll.PATIENCE.toSeconds() + "s"));
        }
        return all.toArray(String[]::new);
    }

    static Said by(String... arguments) {
        TestKeys.folder();
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        final ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        System.setOut(new PrintStream(outBytes, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        try {
            final int status = Main.commandLine().execute(arguments);
            return new Said(status, outBytes.toString(StandardCharsets.UTF_8),
                errBytes.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }
}
