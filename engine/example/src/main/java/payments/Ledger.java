package payments;

import static java.util.Objects.requireNonNull;

import java.util.List;

import io.balsa.raft.Events;
import io.balsa.raft.spi.StateHash;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.FrozenQueue;
import io.balsa.typed.Savepoint;
import io.balsa.typed.StateIndex;
import io.balsa.typed.StateMap;
import io.balsa.typed.StateQueue;
import io.balsa.typed.TypedMachine;

/** Books chains of transfers, all or none. Only the account "bank" may be overdrawn, and each id is booked once. */
public final class Ledger implements TypedMachine<Ledger.Command, Boolean, Ledger.State> {
    static final int ARCHIVE_STEP = 1_000;

    public record Transfer(long id, String from, String to, int cents) {
        public Transfer { requireNonNull(from); requireNonNull(to); }
    }
    public record Booking(long number, long logIndex, Transfer transfer) {}

    public sealed interface Command {}
    public record Book(List<Transfer> chain) implements Command { public Book { chain = List.copyOf(chain); } }
    public record Confirm(Events.Cursor exported) implements Command { public Confirm { requireNonNull(exported); } }
    public record Archive(long belowId) implements Command {}

    public record State(long archivedId, FrozenMap<String, Long> balances, FrozenMap<Long, Booking> bookings,
                        FrozenQueue<Booking> journal) {}

    private long archivedId;
    final StateMap<String, Long> balances = StateMap.of(String.class, Long.class);
    final StateMap<Long, Booking> bookings = StateMap.of(Long.class, Booking.class);
    final StateIndex<String, Long> byAccount =
        bookings.index(String.class, (id, booking) -> List.of(booking.transfer().from(), booking.transfer().to()));
    final StateQueue<Booking> journal;

    public Ledger() { this(100_000); }
    Ledger(int journalCapacity) { journal = StateQueue.of(Booking.class, journalCapacity); }

    @Override public Boolean apply(long logIndex, Command command) {
        return switch (command) {
            case Book book -> Savepoint.atomically(() -> book.chain().stream().allMatch(leg -> book(logIndex, leg)));
            case Confirm confirm -> journal.dropUpTo(confirm.exported());
            case Archive archive -> archive(archive.belowId());
        };
    }
    @Override public Boolean apply(Command command) { return apply(0, command); } // only tests call this one

    private boolean book(long logIndex, Transfer transfer) {
        if (transfer.cents() <= 0 || transfer.id() <= archivedId || bookings.containsKey(transfer.id())) {
            return false;
        }
        Booking booking = new Booking(journal.lastCursor().number() + 1, logIndex, transfer);
        bookings.put(transfer.id(), booking);
        long left = balances.merge(transfer.from(), (long) -transfer.cents(), Long::sum);
        balances.merge(transfer.to(), (long) transfer.cents(), Long::sum);
        return (left >= 0 || transfer.from().equals("bank")) && journal.offer(booking);
    }

    /** Deletes one step of the oldest exported bookings, and returns whether it should be called again. */
    private boolean archive(long belowId) {
        for (int step = 0; step < ARCHIVE_STEP; step++) {
            if (bookings.isEmpty() || bookings.firstKey() >= belowId
                || bookings.firstEntry().getValue().number() > journal.oldestCursor().number()) {
                return false;
            }
            archivedId = bookings.pollFirstEntry().getKey();
        }
        return true;
    }

    /** Returns a page of an account's bookings, from the highest id below {@code lastId} downwards. */
    List<Booking> statement(String account, long lastId, int limit) {
        return byAccount.at(account).reversed().after(new StateIndex.Entry<>(account, lastId)).keys(limit)
            .stream().map(bookings::get).toList();
    }

    @Override public State snapshot() {
        return new State(archivedId, balances.freeze(), bookings.freeze(), journal.freeze());
    }
    @Override public void restore(State state) {
        archivedId = state.archivedId();
        balances.restore(state.balances());
        bookings.restore(state.bookings()); // builds the index too
        journal.restore(state.journal());
    }
    @Override public long stateHash() {
        return StateHash.of(StateHash.of(archivedId, balances.hash()), StateHash.of(bookings.hash(), journal.hash()));
    }
}
