package io.balsa.kv.server.net;

import static io.balsa.kv.server.net.ClientBudget.STALL_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

final class ClientBudgetTest {
    private static final long BUSY = -1;

    private final ClientBudget budget = new ClientBudget(100, 0, () -> 0);
    private final List<String> closed = new ArrayList<>();

    @Test
    void theLongestStalledGivesWayAndNoMoreThanNeeded() {
        client("short", 2 * STALL_NS, 30);
        final ClientBudget.Account longest = client("long", 3 * STALL_NS, 30);
        client("busy", BUSY, 30);
        client("new", BUSY, 40);
        assertEquals(List.of("long"), closed);
        longest.release(30);
        assertFalse(longest.reserve(1));
        assertEquals(100, budget.used());
    }

    @Test
    void clientsThatAreServedOrOnlySlowKeepTheirMemory() {
        client("busy", BUSY, 50);
        client("slow", STALL_NS / 2, 0).overdraw(50);
        final ClientBudget.Account late = client("late", BUSY, 0);
        assertFalse(late.reserve(1));
        assertTrue(late.awaitTurn());
        assertFalse(late.await(1, 0));
        assertEquals(List.of(), closed);
    }

    @Test
    void nobodyGivesWayToAClientThatHasStalledForLonger() {
        client("stalled", 2 * STALL_NS, 100);
        assertFalse(client("worse", 3 * STALL_NS, 0).reserve(1));
        assertEquals(List.of(), closed);
    }

    @Test
    void farAboveTheBudgetAShortStallSuffices() {
        client("slow", STALL_NS / 2, 100);
        final ClientBudget.Account logged = client("logged", BUSY, 0);
        logged.overdraw(25);
        assertEquals(List.of(), closed);
        logged.overdraw(1);
        assertEquals(List.of("slow"), closed);
        assertEquals(26, budget.used());
    }

    @Test
    void atTheCeilingTheLargestHolderGivesWayThoughItReads() {
        client("large", BUSY, 0).overdraw(100);
        final ClientBudget.Account small = client("small", BUSY, 0);
        small.overdraw(75);
        assertEquals(List.of(), closed);
        small.overdraw(1);
        assertEquals(List.of("large"), closed);
    }

    @Test
    void theOnlyReplyDoesNotWaitForRequests() {
        client("waiting", BUSY, 60);
        final ClientBudget.Account second = client("second", BUSY, 0);
        assertTrue(client("first", BUSY, 30).await(75, 0));
        assertFalse(second.await(1, 0));
    }

    private ClientBudget.Account client(String name, long stalledNs, long bytes) {
        final ClientBudget.Account account = budget.open(new ClientBudget.Holder() {
            @Override
            public long stalledNs(long nowNs) {
                return stalledNs;
            }

            @Override
            public void giveWay() {
                closed.add(name);
            }

            @Override
            public String name() {
                return name;
            }
        });
        assertTrue(account.reserve(bytes));
        return account;
    }
}
