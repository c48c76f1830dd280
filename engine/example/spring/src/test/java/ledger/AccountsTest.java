package ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import ledger.Accounts.Booking;
import ledger.Accounts.Claim;
import ledger.Accounts.Command;
import ledger.Accounts.Refusal;
import ledger.Accounts.Reply;
import ledger.AccountsController.Receipt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** Checks the lifetime and the bound of keys, and the data of a ledger without them. */
class AccountsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Accounts accounts = new Accounts();

    @Test
    void aFullTableRefusesNewKeysUntilOneExpires() {
        accounts.onTime(1, 1000);
        assertEquals(booked(1), book("a"));
        accounts.onTime(2, 1099);
        assertEquals(booked(2), book("b"));
        assertEquals(Reply.refused(Refusal.TOO_MANY_KEYS), book("c"));
        assertEquals(booked(1), book("a"));
        assertEquals(1100, accounts.wakeAt(), "a repetition adds no lifetime");
        accounts.onTime(3, 1100);
        assertEquals(booked(3), book("c"));
        assertEquals(booked(2), book("b"));
    }

    @Test
    void aSnapshotReplacesKeysTimersAndTime() {
        accounts.onTime(1, 1000);
        book("a");
        final Accounts.State state = accounts.snapshot();
        accounts.onTime(2, 1100);
        book("b");
        accounts.restore(state);
        assertEquals(1000, accounts.now());
        assertEquals(booked(1), book("a"));
        accounts.onTime(2, 1100);
        assertEquals(Timed.NEVER, accounts.wakeAt());
        assertEquals(booked(2), book("a"));
    }

    @Test
    void aKeyIsRefusedUntilTheGroupKnowsTheTime() {
        assertEquals(Reply.refused(Refusal.NO_TIME), book("a"));
        assertEquals(booked(1), accounts.apply(new Command("ada", 1, null)));
    }

    @Test
    void theSnapshotAndLogOfALedgerWithoutKeysOpen(@TempDir Path dir) {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        final String account = "now"; // is also a component of the state
        try (TypedNode<Booking, Receipt> former =
            TypedNode.start(BalsaNode.of(0, members, dir).bootstrap(true), new BalancesAlone())) {
            former.submit(new Booking(account, 5), PATIENCE).orElseThrow();
            former.raft().takeSnapshot().join();
            former.submit(new Booking(account, 2), PATIENCE).orElseThrow();
        }
        final Command keyed = new Command(account, 1, new Claim("a", Duration.ofDays(1).toMillis(), 1));
        for (int start = 0; start < 2; start++) {
            try (LedgerNode node = new LedgerNode(BalsaNode.of(0, members, dir))) {
                assertEquals(booked(8), node.submit(keyed, PATIENCE).orElseThrow());
                node.raft().takeSnapshot().join();
            }
        }
    }

    @Test
    void largeSnapshotsOfBothFormsOpenFromTheStream() throws IOException {
        final BalancesAlone former = new BalancesAlone();
        for (int i = 0; i < 20_000; i++) {
            former.apply(new Booking("account " + i, i));
        }
        accounts.restore(new Accounts.State(former.snapshot(), TreePMap.empty(), 0));
        for (final StateMachine<?> writer : List.of(TypedNode.stateMachine(former), TypedNode.stateMachine(accounts))) {
            final ByteArrayOutputStream out = new ByteArrayOutputStream();
            writer.freeze().orElseThrow().writeTo(out);
            final Accounts restored = new Accounts();
            new SnapshotMigration(restored).restore(new ByteArrayInputStream(out.toByteArray()) {
                @Override
                public synchronized byte[] readAllBytes() {
                    throw new AssertionError("the whole snapshot is copied");
                }
            });
            assertEquals(accounts.snapshot(), restored.snapshot());
        }
    }

    private Reply book(String key) {
        return accounts.apply(new Command("ada", 1, new Claim(key, 100, 2)));
    }

    private static Reply booked(long balance) {
        return new Reply(true, balance, null);
    }

    /** Has the stored types of a ledger without keys. */
    private static final class BalancesAlone implements TypedMachine<Booking, Receipt, TreePMap<String, Long>> {
        private TreePMap<String, Long> balances = TreePMap.empty();

        @Override
        public Receipt apply(Booking booking) {
            final long after = balances.getOrDefault(booking.account(), 0L) + booking.amount();
            balances = balances.plus(booking.account(), after);
            return new Receipt(true, after);
        }

        @Override
        public TreePMap<String, Long> snapshot() {
            return balances;
        }

        @Override
        public void restore(TreePMap<String, Long> state) {
            balances = state;
        }
    }
}
