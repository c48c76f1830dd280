package io.balsa.typed;

import static io.balsa.typed.Loans.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.balsa.node.BalsaNode;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;

/**
 * Writes two members from level 5 on with the version on the class path: {@code DIR}. Member 0 runs {@link Loans} with the
 * feed, a lease, a priority and a stream that spans a snapshot. Member 1 runs {@link Sum}, whose mark is three commands
 * behind its log. Both end as by {@code kill -9}.
 */
final class ServicesRecorder {
    private ServicesRecorder() {
    }

    public static void main(String[] arguments) {
        try {
            final Path dir = Files.createDirectories(Path.of(arguments[0]));
            recordLoans(dir);
            recordSum(dir);
            Runtime.getRuntime().halt(0);
        } catch (IOException | RuntimeException e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void recordLoans(Path dir) throws IOException {
        final Loans loans = new Loans();
        final TypedNode<Loans.Lend, Integer> node = TypedNode.start(BalsaNode.development(dir.resolve("0")), loans);
        node.enableFeed(PATIENCE).orElseThrow();
        require(node.raft().setLease(Loans.LEASE, PATIENCE));
        require(node.raft().setPriorities(Map.of(0, Loans.PRIORITY), PATIENCE));

        final CommandStream<Loans.Lend, Integer> stream = node.stream();
        Loans.send(stream, 1, Loans.BACKED_UP);
        Files.writeString(dir.resolve("backed-up"), settled(node, loans));
        final Feed.Position position =
            ((Feed.Batch<Loans.Lend>) node.feed(Feed.Position.START, 1 << 20, PATIENCE)).next();
        Files.writeString(dir.resolve("position"), position.clusterId() + " " + position.index() + " " + position.term());
        node.backup(dir.resolve("backup"), PATIENCE);
        node.raft().takeSnapshot().join();

        Loans.send(stream, Loans.BACKED_UP + 1, Loans.ALL);
        Files.writeString(dir.resolve("state"), settled(node, loans));
    }

    /** Waits until the short loans have ended, and returns the state. */
    private static String settled(TypedNode<Loans.Lend, Integer> node, Loans loans) {
        while (node.read(() -> loans.snapshot().open().stream().anyMatch(loan -> loan.lend().lifeMs() == 1), PATIENCE)) {
            LockSupport.parkNanos(5_000_000);
        }
        return node.read(loans::describe, PATIENCE);
    }

    private static void recordSum(Path dir) throws IOException {
        final AtomicReference<Sum.Commit> database = new AtomicReference<>(Sum.Commit.EMPTY);
        final BalsaNode member = BalsaNode.development(dir.resolve("1"));
        try (TypedNode<Sum.Add, Long> node = TypedNode.start(member, new Sum(database))) {
            require(node.raft().change(Change.upgrade(), PATIENCE));
            final long session = node.openSession(PATIENCE).orElseThrow();
            node.submit(new CommandId(session, 1), new Sum.Add(100), PATIENCE).orElseThrow();
            Files.writeString(dir.resolve("session"), "" + session);
        }
        final TypedNode<Sum.Add, Long> node = TypedNode.start(member, new Sum(database));
        for (int i = 0; i < 3; i++) {
            node.submit(new Sum.Add(1), PATIENCE).orElseThrow();
        }
        final Sum.Commit commit = database.get();
        if (commit.sum() != 100) {
            throw new IllegalStateException("a checkpoint came between the commands; record again");
        }
        Files.write(dir.resolve("mark"), commit.mark().orElseThrow());
    }

    private static void require(ChangeOutcome outcome) {
        if (!(outcome instanceof ChangeOutcome.Done)) {
            throw new IllegalStateException(outcome.toString());
        }
    }
}
