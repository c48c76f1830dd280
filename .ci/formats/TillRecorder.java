package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.node.BalsaNode;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.testkit.RecordedHistory;

/**
 * Writes a history of {@link Till}, and three groups of one that were raised to its version 1: {@code DIR HISTORY}.
 * Group 0 takes no snapshot, group 1 takes one before the raise, and group 2 after it. All end as by {@code kill -9}.
 */
final class TillRecorder {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private TillRecorder() {
    }

    public static void main(String[] arguments) {
        RecordedHistory.of(() -> TypedNode.stateMachine(new Till()))
            .recordIfAbsent(Path.of(arguments[1]), TillRecorder::anyCommand);
        for (int group = 0; group < 3; group++) {
            final TypedNode<Till.Command, Till.Receipt> node = TypedNode.start(
                BalsaNode.development(Path.of(arguments[0], "" + group)).foundingVersion(0), new Till());
            submitTwice(node, List.of(new Till.Pay(Till.Means.CASH, 150, 1)), group == 1);
            final ChangeOutcome raise = node.raft().raiseVersion(1, PATIENCE);
            if (!(raise instanceof ChangeOutcome.Done)) {
                System.err.println("group " + group + " was not raised: " + raise);
                Runtime.getRuntime().halt(1);
            }
            submitTwice(node, List.of(new Till.Pay(Till.Means.VOUCHER, 150, 2), new Till.Refund(7)), group == 2);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void submitTwice(TypedNode<Till.Command, Till.Receipt> node, List<Till.Command> commands,
                                    boolean snapshotBetween) {
        commands.forEach(command -> node.submit(command, PATIENCE).orElseThrow());
        if (snapshotBetween) {
            node.raft().takeSnapshot().join();
        }
        commands.forEach(command -> node.submit(command, PATIENCE).orElseThrow());
    }

    private static Till.Command anyCommand(RandomGenerator random) {
        final int cents = random.nextInt(1000);
        return cents % 5 == 0 ? new Till.Refund(cents) : new Till.Pay(Till.Means.values()[cents % 3], cents, cents % 7);
    }
}
