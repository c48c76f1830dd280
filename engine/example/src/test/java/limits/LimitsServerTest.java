package limits;

import static limits.LimitsClient.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import limits.Command.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import processes.Members;

/** Runs the service as three processes, and compares it with one local state machine. */
@Timeout(300)
class LimitsServerTest {
    private static final int ACCOUNTS = 500;
    private static final int COMMANDS = 3_000;

    private final Limits model = new Limits(LimitsServer.MAX_ACCOUNTS);
    private final Random random = new Random(1);
    private final List<Reply> expected = new ArrayList<>();
    private final List<CompletableFuture<SubmitOutcome<Reply>>> outcomes = new ArrayList<>();

    /** Runs a server that compares hashes often, and keeps so little log that a short absence takes a snapshot. */
    static final class ShortLogServer {
        public static void main(String[] args) throws InterruptedException {
            LimitsServer.run(args, config -> config.keepLogBytes(0).stateHashEvery(256));
        }
    }

    @Test
    void aKilledLeaderLosesNoCommandAndCatchesUpByASnapshot(@TempDir Path dir) throws Exception {
        try (Members members =
            new Members(dir, ShortLogServer.class, "limits", Map.of("desk", "query,submit,admin"), "new");
             BalsaClient client = members.connect("desk");
             CommandStream<byte[], Reply> stream = client.stream(Command.CODEC, Reply.CODEC, TIMEOUT)) {
            assertEquals(Reply.OK, LimitsClient.submit(client, Command.encode(Operation.GRANT, ACCOUNTS, 5)));
            final int killed = client.admin().leaderStatus(TIMEOUT).nodeId();
            send(stream);
            members.kill(killed); // the stream's last window is in flight
            send(stream);
            final long missed = checkReplies();
            assertEquals(5, LimitsClient.limit(client, ACCOUNTS));

            for (final String other : List.of(members.address((killed + 1) % 3), members.address((killed + 2) % 3))) {
                await(client, other, status -> status.appliedIndex() >= missed);
                client.admin().takeSnapshot(other, TIMEOUT);
                await(client, other, status -> status.snapshots().firstIndex() > missed - COMMANDS / 2);
            }
            members.start(killed);
            final String returned = members.address(killed);
            assertTrue(await(client, returned, status -> status.appliedIndex() >= missed).snapshots().installed() > 0);

            // A new client knows only this member, which answers stale reads from its own state.
            try (BalsaClient direct = members.connect("desk", List.of(returned))) {
                final List<CompletableFuture<Long>> limits = LongStream.range(0, ACCOUNTS)
                    .mapToObj(account -> direct.queryAsync(LimitsServer.LIMIT, account, Reading.STALE, TIMEOUT))
                    .toList();
                assertIterableEquals(LongStream.range(0, ACCOUNTS).mapToObj(model::limit).toList(),
                    limits.stream().map(CompletableFuture::join).toList());
            }
            send(stream);
            checkReplies();
            final RaftStatus.StateCheck check =
                await(client, returned, status -> status.stateCheck().agreedIndex() > missed).stateCheck();
            assertEquals(Optional.empty(), check.mismatch());
        }
    }

    private void send(CommandStream<byte[], Reply> stream) {
        for (int i = 0; i < COMMANDS; i++) {
            final byte[] command =
                Command.encode(LimitsTest.anyOperation(random), random.nextInt(ACCOUNTS), random.nextInt(100));
            expected.add(LimitsTest.apply(model, command));
            outcomes.add(stream.submitAsync(command, TIMEOUT));
        }
    }

    /** Compares all replies with the model's, and returns the index of the last command. */
    private long checkReplies() {
        assertIterableEquals(expected, outcomes.stream().map(outcome -> outcome.join().orElseThrow()).toList());
        return assertInstanceOf(SubmitOutcome.Applied.class, outcomes.getLast().join()).index();
    }

    private static RaftStatus await(BalsaClient client, String address, Predicate<RaftStatus> condition)
        throws InterruptedException {
        while (true) {
            final RaftStatus status = client.admin().status(address, TIMEOUT);
            if (condition.test(status)) {
                return status;
            }
            Thread.sleep(10);
        }
    }
}
