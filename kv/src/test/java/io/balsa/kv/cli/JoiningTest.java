package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.balsa.admin.Newcomer;
import io.balsa.kv.KvNode.Options;
import io.balsa.node.GroupMembers;
import io.balsa.raft.spi.Durability;
import org.junit.jupiter.api.Test;

/** What an empty directory takes from the cluster of {@code --join}. */
class JoiningTest {
    private static GroupMembers atLevel(int level) {
        return new GroupMembers(0, 1, "ab", Durability.MEMORY_QUORUM, level, 2, false,
            List.of(new GroupMembers.Member(0, GroupMembers.Role.VOTER, "127.0.0.1:9000", "")), false);
    }

    @Test
    void aVoterThatLostItsDiskIsRebuiltWithWhatTheClusterSays() {
        final TreeMap<Integer, String> own = new TreeMap<>(Map.of(2, "127.0.0.1:9020"));
        final Options options = Joining.rebuilt(Options.builder(2, own, 0, Path.of("lost")).build(),
            new Newcomer(2, own, OptionalInt.empty()), atLevel(2));
        assertTrue(options.rebuild() && !options.joining());
        assertEquals(OptionalLong.of(0xab), options.clusterId());
        assertEquals(Map.of(0, "127.0.0.1:9000", 2, "127.0.0.1:9020"), options.members());
    }
}
