package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.typed.Sum.Add;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class RetryFormsTest {
    private static final RecordCodec<Add> CODEC = RecordCodec.of(Add.class);
    private static final SubmitOutcome<Long> GONE = new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);

    @Test
    void aRetryInTheOtherFormGetsItsReplyAndAnotherCommandDoesNot(@TempDir Path dir) {
        final Add five = new Add(5);
        final Add six = new Add(6);
        assertFalse(Arrays.equals(CODEC.encode(five), CODEC.exact().encode(five)));
        try (TypedNode<Add, Long> node =
            TypedNode.start(BalsaNode.development(dir), new Sum(new AtomicReference<>(Sum.Commit.EMPTY)))) {
            final CommandId exact = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            assertEquals(5, node.submit(exact, five, PATIENCE).orElseThrow());
            assertEquals(5, node.raft().submit(exact, CODEC.encode(five), PATIENCE).orElseThrow());
            assertEquals(GONE, node.raft().submit(exact, CODEC.encode(six), PATIENCE));
            assertEquals(GONE, node.submit(exact, six, PATIENCE));

            final CommandId former = new CommandId(exact.session(), 2);
            assertEquals(10, node.raft().submit(former, CODEC.encode(five), PATIENCE).orElseThrow());
            assertEquals(10, node.submit(former, five, PATIENCE).orElseThrow());
            assertEquals(GONE, node.submit(former, six, PATIENCE));
        }
    }
}
