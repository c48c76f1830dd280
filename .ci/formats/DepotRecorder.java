package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;

/**
 * Writes three groups of one whose {@link Depot} was founded at version 1: {@code DIR}. The group {@code founded} has
 * only the snapshot of its founding. {@code stopped} has written a snapshot at its stop, and {@code restarted} has
 * taken two more parcels after such a stop. The first and the last end as by {@code kill -9}.
 */
final class DepotRecorder {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private DepotRecorder() {
    }

    public static void main(String[] arguments) {
        try {
            record(Path.of(arguments[0]));
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void record(Path dir) {
        deliver(found(dir.resolve("founded")), 0, 2);
        stopAfterLongLog(dir.resolve("stopped"));
        stopAfterLongLog(dir.resolve("restarted"));
        deliver(start(dir.resolve("restarted")), Depot.LONG_LOG, Depot.LONG_LOG + 2);
    }

    private static void stopAfterLongLog(Path group) {
        final TypedNode<Depot.Parcel, Integer> node = found(group);
        final long founding = snapshotIndex(node);
        deliver(node, 0, Depot.LONG_LOG);
        if (snapshotIndex(node) != founding) {
            throw new IllegalStateException(group + " took a snapshot before its stop");
        }
        node.stop(PATIENCE);
    }

    private static TypedNode<Depot.Parcel, Integer> found(Path group) {
        final TypedNode<Depot.Parcel, Integer> node = start(group);
        Poll.await("the snapshot of the founding is written", () -> snapshotIndex(node) > 0);
        return node;
    }

    private static TypedNode<Depot.Parcel, Integer> start(Path group) {
        return TypedNode.start(BalsaNode.development(group), new Depot());
    }

    private static long snapshotIndex(TypedNode<?, ?> node) {
        return node.raft().status().snapshots().index();
    }

    private static void deliver(TypedNode<Depot.Parcel, Integer> node, int from, int to) {
        for (int number = from; number < to; number++) {
            node.submit(Depot.Parcel.of(number), PATIENCE).orElseThrow();
        }
    }
}
