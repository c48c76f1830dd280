package io.balsa.kv.cli;

import io.balsa.cli.group.OptionNames;

/** Writes messages to stderr, one line each; stdout carries only results. */
final class Messages {
    private Messages() {
    }

    static void info(String message) {
        System.err.println("balsa: " + OptionNames.translate(message));
    }

    static void error(String message) {
        info(message.lines().findFirst().orElse("no reason was given"));
    }
}
