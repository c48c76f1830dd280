package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a sharded service counts as healthy only when every shard is. */
final class GroupTest {
    private static final int SHARDS = 20;

    @ParameterizedTest
    @CsvSource({"false,true,9", "true,false,9", "true,true,8"})
    void anyShardWithoutALeaderAVoteOrItsCommitsIsNamed(boolean leads, boolean votes, long applied) {
        Group.requireHealthy(healthy(), healthy());
        for (int shard = 0; shard < SHARDS; shard++) {
            final String name = Shard.name(shard, SHARDS);
            final List<List<Program.Status>> nodes = healthy();
            nodes.get(shard % Group.MEMBERS).set(shard, new Program.Status(name, leads, votes, 1, 9, applied, 9));
            final String why = assertThrows(RaftException.class, () -> Group.requireHealthy(nodes, nodes)).getMessage();
            assertTrue(why.contains(name + ","), why);
        }
    }

    private static List<List<Program.Status>> healthy() {
        final List<List<Program.Status>> nodes = new ArrayList<>();
        for (int node = 0; node < Group.MEMBERS; node++) {
            nodes.add(new ArrayList<>());
            for (int shard = 0; shard < SHARDS; shard++) {
                nodes.getLast().add(
                    new Program.Status(Shard.name(shard, SHARDS), shard % Group.MEMBERS == node, true, 1, 9, 9, 9));
            }
        }
        return nodes;
    }
}
