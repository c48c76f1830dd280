package till;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static till.Payer.TIMEOUT;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.typed.RecordCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePSet;
import processes.Members;
import till.first.Till.Receipt;
import till.second.Till;

/** Rolls three processes to the second release, back and forward again while a client pays, and then raises. */
@Timeout(500)
class RolloutTest {
    private static final Map<String, String> RIGHTS = Map.of("shop", "query,submit,admin");
    private static final String TOO_OLD = "knows version 0 only";

    private Members members;
    private Admin admin;
    private Payer payer;

    @Test
    void everyReceiptStaysTrueAtAllMembers(@TempDir Path dir) throws Exception {
        try (Members started = new Members(dir, TillServer.class, "till", RIGHTS, "first", "new");
             BalsaClient client = started.connect("shop");
             Payer paying = new Payer(client)) {
            members = started;
            admin = client.admin();
            payer = paying;
            payer.awaitBurst();
            rollTo("second");
            rollTo("first");

            final int leader = admin.leaderStatus(TIMEOUT).nodeId();
            members.kill(leader);
            start(leader, "second");
            final String reason = assertInstanceOf(ChangeOutcome.Refused.class, raise()).reason();
            assertTrue(reason.contains(TOO_OLD), reason);
            replace((leader + 1) % 3, "second");
            replace((leader + 2) % 3, "second");

            final int answeredBefore = payer.receipts.size();
            assertInstanceOf(ChangeOutcome.Done.class, raise());
            final int sentBefore = payer.receipts.size() + Payer.BURST;
            payer.awaitBurst();
            payer.stop();
            checkReceipts(answeredBefore, sentBefore);

            final long last = dispute(client);
            assertEquals(payer.receipts.size() + 1, last);
            final long fees = payer.receipts.stream().mapToLong(Receipt::fee).sum();
            for (int id = 0; id < 3; id++) {
                assertEquals(new Till.State(last, fees, TreePSet.singleton(1L)), stateAt(id), "member " + id);
            }
        }
    }

    /**
     * Member 0 restores the other release's snapshot, and the others replay their whole logs. The snapshot tests the
     * stored format. A real rollout takes none, since it would end the repair by replay.
     */
    private void rollTo(String release) throws Exception {
        admin.takeSnapshot(members.address(0), TIMEOUT);
        for (int id = 0; id < 3; id++) {
            replace(id, release);
        }
    }

    private void replace(int id, String release) throws Exception {
        members.stop(id);
        start(id, release);
    }

    private void start(int id, String release) throws Exception {
        members.start(id, release);
        payer.awaitBurst();
        members.awaitLine(id, "ready");
    }

    private void awaitCatchUp(int id) throws InterruptedException {
        final long committed = admin.leaderStatus(TIMEOUT).commitIndex();
        while (admin.status(members.address(id), TIMEOUT).appliedIndex() < committed) {
            Thread.sleep(50);
        }
    }

    /** Repeats after an unknown outcome, and after a refusal only for silence, which a crowded machine may cause. */
    private ChangeOutcome raise() throws InterruptedException {
        ChangeOutcome outcome = admin.raiseVersion(1, TIMEOUT);
        while (outcome instanceof ChangeOutcome.Unknown || (outcome instanceof ChangeOutcome.Refused refused
            && refused.reason().contains("does not answer") && !refused.reason().contains(TOO_OLD))) {
            Thread.sleep(50);
            outcome = admin.raiseVersion(1, TIMEOUT);
        }
        return outcome;
    }

    /** Each payment counts once and in order, and the rounding changes once, during the call that raised. */
    private void checkReceipts(int answeredBefore, int sentBefore) {
        final List<Receipt> receipts = payer.receipts;
        final long roundedDown = IntStream.range(0, receipts.size())
            .takeWhile(place -> receipts.get(place).fee() == Payer.cents(place) / 100).count();
        assertTrue(answeredBefore <= roundedDown && roundedDown <= sentBefore,
            roundedDown + " fees are rounded down, not " + answeredBefore + " to " + sentBefore);
        assertIterableEquals(IntStream.range(0, receipts.size())
            .mapToObj(place -> new Receipt(place + 1, Payer.cents(place) / 100 + (place < roundedDown ? 0 : 1)))
            .toList(), receipts);
        System.out.printf("%d receipts are right, %d of them from before the raise%n", receipts.size(), roundedDown);
    }

    private static long dispute(BalsaClient client) {
        try (CommandStream<Till.Command, Till.Receipt> stream =
            client.stream(RecordCodec.ofMachine(Till.class), TIMEOUT)) {
            return stream.submitAsync(new Till.Dispute(1), TIMEOUT).join().orElseThrow().number();
        }
    }

    /** A client that knows only one member gets a stale read from that member's own state. */
    private Till.State stateAt(int id) throws InterruptedException {
        awaitCatchUp(id);
        try (BalsaClient direct = members.connect("shop", List.of(members.address(id)))) {
            return direct.query(TillServer.stateAs(Till.State.class), "", Reading.STALE, TIMEOUT);
        }
    }
}
