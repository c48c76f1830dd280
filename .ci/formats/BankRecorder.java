package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;

import io.balsa.node.BalsaNode;

/**
 * Writes the directory of a member with annotated records, with the version on the class path: {@code DIR}. One account
 * is in a snapshot, and one in the log behind it. The member ends as by {@code kill -9}.
 */
final class BankRecorder {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private BankRecorder() {
    }

    public static void main(String[] arguments) {
        try (TypedNode<Bank.Open, Bank.Account> node =
            TypedNode.start(BalsaNode.development(Path.of(arguments[0], "0")), new Bank())) {
            node.submit(new Bank.Open("ada", 500, "5e88"), PATIENCE).orElseThrow();
            node.raft().takeSnapshot().join();
            node.submit(new Bank.Open("bob", -5, "a665"), PATIENCE).orElseThrow();
            Runtime.getRuntime().halt(0);
        }
    }
}
