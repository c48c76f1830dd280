package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Test;

/** Clients wait at a follower for elements that come in at the leader. */
final class BlockingPopTest extends AtLevel2 {
    private void block(RespSocket client, String command) throws IOException {
        final int before = waiting();
        client.add(command.split(" ", -1)).send();
        awaitWaiting(before + 1);
    }

    private int waiting() throws IOException {
        try (RespSocket other = nodes.client(1)) {
            return Integer.parseInt(say(other, "INFO clients").replaceAll("(?s).*\nblocked_clients:(\\d+).*", "$1"));
        }
    }

    private void awaitWaiting(int clients) {
        Poll.await(clients + " clients wait", () -> waiting() == clients);
    }

    @Test
    void clientsAreServedInTheOrderTheyCameWhoeverLeads() throws IOException {
        try (RespSocket second = nodes.client(1)) {
            block(follower, "BLPOP other jobs 0");
            block(second, "BLMOVE jobs taken LEFT RIGHT 0");
            cluster.lead(1);
            say(leader, "RPUSH jobs a b c");
            assertEquals(List.of("jobs", "a"), follower.read());
            assertEquals("b", second.read());
            assertEquals("[c]", say(leader, "LRANGE jobs 0 -1"));
        }
    }

    @Test
    void aWaiterForAnotherTypeIsPassed() throws IOException {
        try (RespSocket second = nodes.client(1)) {
            block(follower, "BZPOPMIN jobs 0");
            block(second, "BLPOP jobs " + Poll.NEVER.toSeconds());
            say(leader, "RPUSH jobs a");
            assertEquals(List.of("jobs", "a"), second.read());
        }
    }

    @Test
    void nothingIsPoppedForAClientThatHasLeft() throws IOException {
        block(follower, "BZPOPMIN jobs 0");
        follower.close();
        awaitWaiting(0);
        assertEquals("1", say(leader, "ZADD jobs 1 a; ZCARD jobs"));
    }

    @Test
    void aPopWhoseAnswerIsLostTakesOneElement() throws IOException {
        block(follower, "BLPOP jobs 0");
        cluster.fates.addAll(List.of(FakeCluster.Fate.COMMIT, FakeCluster.Fate.COMMIT_AND_LOSE));
        say(leader, "RPUSH jobs a b");
        assertEquals(List.of("jobs", "a"), follower.read());
        assertEquals("1", say(leader, "LLEN jobs"));
    }

    @Test
    void aTimeoutAnErrorAndATransactionEndTheWait() throws IOException {
        assertEquals("absent", say(follower, "BLPOP jobs 0.02"));
        assertEquals("-ERR timeout is negative", say(follower, "BLPOP jobs -1"));
        assertEquals("[absent]", say(follower, "MULTI; BLPOP jobs 0; EXEC"));
        assertBegins("-WRONGTYPE", say(follower, "SET jobs x; BLPOP jobs 0"));
    }
}
