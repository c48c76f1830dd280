package payments;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.ThrowingCommands;
import io.balsa.raft.testkit.contract.StateMachineContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import payments.Ledger.Archive;
import payments.Ledger.Book;
import payments.Ledger.Command;
import payments.Ledger.Confirm;
import payments.Ledger.Transfer;

class LedgerTest extends StateMachineContract<Boolean> {
    private static final RecordCodec<Command> COMMANDS = RecordCodec.of(Command.class);

    private final Ledger ledger = new Ledger();

    @Override
    protected StateMachine<Boolean> newMachine() {
        return TypedNode.stateMachine(new Ledger());
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        // The contract cuts a snapshot of 50 commands at each byte, so short chains keep it quick.
        return COMMANDS.encode(CheckedLedger.any(random, number) instanceof CheckedLedger.Book book
            && book.chain().size() <= 3 ? new Book(book.chain()) : new Archive(number));
    }

    @Test
    void noCommandThrows() {
        ThrowingCommands.search(this::newMachine,
            (random, number, maxLength) -> COMMANDS.encode(COMMANDS.sample(random)), 1);
    }

    @Test
    void theLedgerEqualsAPlainModelUnderFaults() {
        CheckedLedger.Counts counts = new CheckedLedger.Counts();
        RecordCodec<CheckedLedger.Step> steps = RecordCodec.of(CheckedLedger.Step.class);
        Simulation<Boolean> simulation = Simulation.of(() -> TypedNode.stateMachine(new CheckedLedger(counts)),
            (random, number, maxLength) -> steps.encode(CheckedLedger.any(random, number)))
            .withSessions(RecordCodec.of(Boolean.class));
        LongStream.rangeClosed(1, Long.getLong("seeds", 4)).forEach(simulation::run);
        List<Long> reached = List.of(counts.booked, counts.undoneAfterAnEvent, counts.full, counts.restored);
        assertTrue(reached.stream().allMatch(count -> count > 10), reached::toString);
    }

    @Test
    void aLegSeesTheOneBeforeAndARefusalUndoesBoth() {
        assertTrue(
            ledger.apply(new Book(List.of(new Transfer(1, "bank", "ada", 5), new Transfer(2, "ada", "bob", 5)))));
        long hash = ledger.stateHash();
        assertFalse(ledger.apply(new Book(List.of(new Transfer(3, "bob", "cy", 5), new Transfer(4, "cy", "ada", 6)))));
        assertEquals(hash, ledger.stateHash());
        assertEquals(List.of(), ledger.statement("cy", Long.MAX_VALUE, 10));
    }

    @Test
    void aStatementComesInPages() {
        LongStream.rangeClosed(1, 10).forEach(id -> pay(id, id % 2 == 0 ? "ada" : "bob"));
        assertEquals(List.of(10L, 8L, 6L), idsOfAda(Long.MAX_VALUE));
        assertEquals(List.of(4L, 2L), idsOfAda(6));
        assertEquals(List.of(), idsOfAda(2));
    }

    @Test
    void anArchiveTakesExportedBookingsInStepsAndTheirIdsStayUsed() {
        LongStream.rangeClosed(1, Ledger.ARCHIVE_STEP + 2).forEach(id -> pay(id, "ada"));
        Confirm confirm = new Confirm(ledger.journal.lastCursor());
        pay(2000, "ada");
        assertFalse(ledger.apply(new Archive(3000)));
        assertEquals(Ledger.ARCHIVE_STEP + 3, ledger.bookings.size());
        assertTrue(ledger.apply(confirm));
        assertTrue(ledger.apply(new Archive(3000)));
        assertFalse(ledger.apply(new Archive(3000)));
        assertEquals(List.of(2000L), idsOfAda(Long.MAX_VALUE));
        assertFalse(pay(7, "ada"), "a late retry");
    }

    private boolean pay(long id, String to) {
        return ledger.apply(new Book(List.of(new Transfer(id, "bank", to, 1))));
    }

    private List<Long> idsOfAda(long lastId) {
        return ledger.statement("ada", lastId, 3).stream().map(booking -> booking.transfer().id()).toList();
    }
}
