package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.Levels;

/**
 * Writes groups of three whose {@link Hall} had a first state, at each stage of the founding: {@code DIR}. The README
 * beside the archive describes them.
 */
final class FoundingsRecorder {
    /** A quiet member records its past within this time. */
    private static final Duration QUIET = Duration.ofSeconds(8);

    private FoundingsRecorder() {
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        for (final String suffix : List.of("", "-hash")) {
            recordWaiting(Path.of(arguments[0], "waiting" + suffix));
            recordUnstored(Path.of(arguments[0], "unstored" + suffix), 0);
            recordUnstored(Path.of(arguments[0], "partly-stored" + suffix), 1);
            recordServed(Path.of(arguments[0], "served" + suffix));
        }
    }

    private static void recordWaiting(Path group) throws InterruptedException {
        for (int id = 0; id < Hall.FOUNDERS; id++) {
            try (TypedNode<Hall.Booking, Boolean> alone = found(group, id)) {
                Poll.await("the wait for the founders", () -> alone.raft().status().quorumTrouble().isPresent());
                Thread.sleep(Duration.ofSeconds(1)); // no status shows that the first state's hash is noted
            }
        }
    }

    /** Lets only the first {@code storing} founders write a snapshot. The others have a file in place of that folder. */
    private static void recordUnstored(Path group, int storing) throws IOException {
        final List<TypedNode<Hall.Booking, Boolean>> nodes = new ArrayList<>();
        for (int id = Hall.FOUNDERS - 1; id >= 0; id--) {
            nodes.addFirst(found(group, id));
            if (id >= storing) {
                Files.move(snapshots(group, id), group.resolve("aside-" + id));
                Files.createFile(snapshots(group, id));
            }
        }
        for (int id = 0; id < Hall.FOUNDERS; id++) {
            final TypedNode<Hall.Booking, Boolean> node = nodes.get(id);
            final boolean stores = id < storing;
            Poll.await("the first snapshot or its failure", () -> node.raft().leadership().level() == Levels.newest()
                && (stores ? node.raft().status().snapshots().index() > 0
                    : node.raft().status().snapshots().failure().isPresent()));
        }
        nodes.forEach(TypedNode::close);
        for (int id = storing; id < Hall.FOUNDERS; id++) {
            Files.delete(snapshots(group, id));
            Files.move(group.resolve("aside-" + id), snapshots(group, id));
        }
    }

    private static void recordServed(Path group) throws InterruptedException {
        final List<TypedNode<Hall.Booking, Boolean>> nodes = List.of(found(group, 0), found(group, 1), found(group, 2));
        for (int number = 0; number < Hall.BOOKINGS; number++) {
            nodes.get(2).submit(Hall.Booking.of(number), PATIENCE).orElseThrow();
            if (number == Hall.BOOKINGS / 2) {
                nodes.get(2).raft().takeSnapshot().join();
            }
        }
        Thread.sleep(QUIET);
        nodes.forEach(TypedNode::close);
    }

    private static TypedNode<Hall.Booking, Boolean> found(Path group, int id) {
        return TypedNode.start(Hall.founder(group, id).bootstrap(true), Hall.of(group).loaded());
    }

    private static Path snapshots(Path group, int id) {
        return group.resolve(id + "/snapshots");
    }
}
