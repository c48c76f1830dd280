package io.balsa.client.internal.admin;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientException;
import io.balsa.client.ClientPort;
import io.balsa.harness.Poll;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Administers two members whose states differ. */
@Tag("system")
class DifferingStatesTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    /** Adds its own step for each command. */
    private static final class Sum implements StateMachine<Long> {
        private final long step;
        private long sum = 1;

        Sum(long step) {
            this.step = step;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            sum += step;
            return sum;
        }

        @Override
        public long stateHash() {
            return sum;
        }
    }

    @Test
    void aRefusedBackupNamesTheMismatch(@TempDir Path dir) {
        final AtomicLong steps = new AtomicLong();
        final String address = "127.0.0.1:" + FreePorts.neighbours(1);
        try (LocalGroup<RaftNode<Long>> group = LocalGroup.start(2, dir,
            member -> member.raft(raft -> raft.stateHashEvery(1)).start(new Sum(steps.incrementAndGet())));
             ClientPort port = ClientPort.on(address).serve(group.member(0)).start();
             BalsaClient client = BalsaClient.of(List.of(address)).cluster("local").open()) {
            Poll.await("the states differ", () -> {
                List.of(0, 1).forEach(id -> group.member(id).propose(new byte[1], PATIENCE));
                return group.member(0).status().stateCheck().mismatch().isPresent();
            });
            Poll.await("the refusal says so", () -> assertThrows(ClientException.class,
                () -> client.admin().backup(SHORT)).getMessage().contains("no majority agrees"));
            assertEquals(Optional.empty(), port.failure());
        }
    }
}
