package io.balsa.client.internal.admin;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raises and reads the version of a group's rules through client ports. */
class RemoteVersionsTest {
    private static final WantedChange RAISE = new WantedChange.OfVersion(1);

    /** Knows versions 0 to 2, and replies with the one in force. */
    private static final class Rules implements StateMachine<Long>, Versioned {
        private long version;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return version;
        }

        @Override
        public int newestVersion() {
            return 2;
        }

        @Override
        public void onVersion(int from, int to) {
            version = to;
        }
    }

    @Test
    @Tag("system")
    void aLateRaiseIsFencedAndAConsumerLearnsOfTheWantedOne(@TempDir Path dir) {
        final String address = "127.0.0.1:" + FreePorts.neighbours(1);
        try (RaftNode<Long> node =
            BalsaNode.development(dir).foundingVersion(0).start(ExactlyOnce.of(new Rules(), Codec.LONG));
             ClientPort port = ClientPort.on(address).serve(node).start();
             BalsaClient client = BalsaClient.of(List.of(address)).cluster("development").open()) {
            node.enableFeed(PATIENCE).orElseThrow();
            final ChangeFence early = NodeAccess.of(node).changeFence().orElseThrow();
            assertInstanceOf(ChangeOutcome.Done.class, client.admin().setLease(Duration.ofMillis(1), PATIENCE));
            assertEquals(ChangeFence.PASSED, AdministeredMember.of(node).change(RAISE, early).join());
            assertEquals(0, node.submit(new byte[1], PATIENCE).orElseThrow());

            assertInstanceOf(ChangeOutcome.Refused.class, client.admin().raiseVersion(3, PATIENCE));
            assertEquals(2, assertInstanceOf(ChangeOutcome.Done.class, client.admin().raiseVersion(2, PATIENCE))
                .members().version());
            assertEquals(2, node.submit(new byte[1], PATIENCE).orElseThrow());
            assertEquals(new Versions(2, 2, Map.of(0, new Versions.Member(0, 2, 0)), OptionalInt.of(0)),
                client.admin().versions(PATIENCE), "a state without snapshots never stores the raise");

            final List<Integer> versionsOfCommands = new ArrayList<>();
            int version = 0;
            for (Feed.Position position = Feed.Position.START; versionsOfCommands.size() < 2;) {
                final Feed.Batch<?> batch =
                    assertInstanceOf(Feed.Batch.class, client.feed(position, 1 << 20, PATIENCE));
                for (int i = 0; i < batch.entries().size(); i++) {
                    versionsOfCommands.add(version);
                }
                position = batch.next();
                version = client.versionAt(position.index(), PATIENCE).orElseThrow();
            }
            assertEquals(List.of(0, 2), versionsOfCommands);
            assertEquals(OptionalInt.empty(), client.versionAt(Long.MAX_VALUE, PATIENCE));
            assertEquals(Optional.empty(), port.failure());
        }
    }
}
