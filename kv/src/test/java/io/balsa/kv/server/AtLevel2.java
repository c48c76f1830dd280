package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.Sessions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** Gives a test two nodes of a group at level 2, and a client of each. */
@Tag("system")
public abstract class AtLevel2 {
    public static final long START = 1_800_000_000_000L;
    static final HeapShare SHARE = new HeapShare(24 << 20, 64 << 20);

    public final FakeCluster cluster = new FakeCluster(Sessions.Bounds.DEFAULT, List.of(SHARE, SHARE));
    public final FakeNodes nodes = new FakeNodes(cluster, Poll.NEVER, new ManualClock());
    public RespSocket leader;
    public RespSocket follower;

    @BeforeEach
    final void connect() throws IOException {
        cluster.tellTime(START);
        leader = nodes.client(0);
        follower = nodes.client(1);
        say(leader, "DEL opens-its-session");
        say(follower, "DEL opens-its-session");
    }

    @AfterEach
    final void compareAndClose() throws Exception {
        try (nodes) {
            leader.close();
            follower.close();
            cluster.awaitIdle();
            assertEquals(cluster.machines.get(0).stateHash(), cluster.machines.get(1).stateHash());
        }
    }

    /** Sends commands at once, separated by semicolons, and returns the last reply as text. */
    public static String say(RespSocket client, String commands) throws IOException {
        final String[] lines = commands.split("; ", -1);
        for (final String line : lines) {
            client.add(line.split(" ", -1));
        }
        client.send();
        return client.read(lines.length).getLast().toString();
    }

    static void assertBegins(String expected, Object reply) {
        assertTrue(reply.toString().startsWith(expected), reply::toString);
    }
}
