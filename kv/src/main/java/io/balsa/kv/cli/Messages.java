package io.balsa.kv.cli;

import io.balsa.admin.OptionNames;
import io.balsa.cli.UrlPasswords;
import io.balsa.raft.shared.GuardedLogger;

/** Writes messages to stderr, one line each; stdout carries only results. */
final class Messages {
    private Messages() {
    }

    static void info(String message) {
        GuardedLogger.flush(); // what was logged earlier comes first
        System.err.println(line(message));
    }

    /** As {@link #info}, with the mark of {@link Routine}. */
    static void routine(String message) {
        System.err.println(Routine.MARK + line(message));
    }

    static void warning(String message) {
        info("warning: " + message);
    }

    static void error(String message) {
        info(message.lines().findFirst().orElse("no reason was given"));
    }

    private static String line(String message) {
        return "balsa: " + ControlCharacters.escape(forOperators(message));
    }

    /** Returns a message of the libraries in the terms of this program. */
    static String forOperators(String message) {
        return UrlPasswords.hide(OptionNames.translateForStore(message)).replace("(-Xmx)", "(-Xmx in BALSA_OPTS)");
    }
}
