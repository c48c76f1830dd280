package io.balsa.typed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;

/**
 * Writes the directory of a typed member with the version on the class path: {@code DIR}. Each note is submitted in a
 * session of its own, before a snapshot and again after it. The member ends as by {@code kill -9}.
 */
final class NotebookRecorder {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private NotebookRecorder() {
    }

    public static void main(String[] arguments) throws IOException {
        final Path dir = Path.of(arguments[0]);
        try (TypedNode<Notebook.Note, Notebook.Entry> node =
            TypedNode.start(BalsaNode.development(dir.resolve("0")), new Notebook())) {
            final List<String> lines = submitAll(node);
            node.raft().takeSnapshot().join();
            lines.addAll(submitAll(node));
            Files.write(dir.resolve("sessions-and-times"), lines);
            Runtime.getRuntime().halt(0);
        }
    }

    private static List<String> submitAll(TypedNode<Notebook.Note, Notebook.Entry> node) {
        final List<String> lines = new ArrayList<>();
        for (final Notebook.Note note : Notebook.NOTES) {
            final long session = node.openSession(PATIENCE).orElseThrow();
            lines.add(session + " " + node.submit(new CommandId(session, 1), note, PATIENCE).orElseThrow().millis());
        }
        return lines;
    }
}
