package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import exchange.Tally.Add;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.SharedSession;
import io.balsa.raft.SubmitOutcome;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SharedSessionTest {
    private static final Add ONE = new Add("ada", 1);
    private static final SubmitOutcome<Long> GONE = new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);

    private final Duration timeout = Duration.ofMinutes(1);

    @Test
    void anOvertakenCommandIsAppliedOnlyWithTheThirdArgument(@TempDir Path dir) {
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), new Tally())) {
            final long session = node.openSession(timeout).orElseThrow();
            assertEquals(1, node.submit(new CommandId(session, 2), ONE, timeout).orElseThrow());
            assertEquals(GONE, node.submit(new CommandId(session, 1), ONE, timeout));

            SharedSession shared = new SharedSession(node.openSession(timeout).orElseThrow());
            final CommandId overtaken = shared.next();
            assertEquals(2, node.submit(shared.next(), ONE, timeout).orElseThrow());
            assertEquals(3, node.submit(overtaken, ONE, timeout).orElseThrow());

            shared.finish(overtaken);
            assertEquals(4, node.submit(shared.next(), ONE, timeout).orElseThrow());
            assertEquals(GONE, node.submit(overtaken, ONE, timeout), "its reply is freed");
        }
    }

    @Test
    void eightThreadsAtThreeMembersLoseNoCommand(@TempDir Path dir) {
        final Add command = ONE;
        try (LocalGroup<TypedNode<Add, Long>> group =
            LocalGroup.start(3, dir, one -> TypedNode.start(one, new Tally()))) {
            final SharedSession shared = new SharedSession(group.member(0).openSession(timeout).orElseThrow());
            try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
                for (int i = 0; i < 200; i++) {
                    final TypedNode<Add, Long> node = group.member(i % 3);
                    threads.execute(() -> {
                        CommandId id = shared.next();
                        try {
                            node.submit(id, command, timeout); // and any retries with the same id
                        } finally {
                            shared.finish(id);
                        }
                    });
                }
            }
            assertEquals(201, group.member(0).submit(ONE, timeout).orElseThrow());
        }
    }
}
