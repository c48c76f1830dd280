package payments;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.raft.Events;
import io.balsa.typed.FrozenQueue;
import io.balsa.typed.StateIndex;
import io.balsa.typed.TypedMachine;
import payments.Ledger.Booking;
import payments.Ledger.Transfer;

/**
 * Runs a {@link Ledger} beside a model of plain collections, and throws from {@code apply} once they differ. The model
 * decides on copies, so it needs no undo, and it is stored beside the ledger, so it also checks each restore.
 */
final class CheckedLedger implements TypedMachine<CheckedLedger.Step, Boolean, CheckedLedger.State> {
    static final List<String> ACCOUNTS = List.of("bank", "ada", "bob", "cy");
    private static final int CAPACITY = 24;

    sealed interface Step {}
    record Book(List<Transfer> chain) implements Step {}
    /** Confirms some events, as a consumer does, and archives the ids that lie well before {@code id}. */
    record Export(long id, int events) implements Step {}

    record Model(long archivedId, long dropped, SortedMap<String, Long> balances, SortedMap<Long, Booking> bookings,
                 List<Booking> journal) {}
    record State(Ledger.State ledger, Model model) {}

    /** Counts what the simulation has reached. */
    static final class Counts {
        long booked;
        long undoneAfterAnEvent;
        long full;
        long restored;
    }

    private final Counts counts;
    private final Ledger ledger = new Ledger(CAPACITY);
    private Model model = new Model(0, 0, new TreeMap<>(), new TreeMap<>(), List.of());

    CheckedLedger(Counts counts) { this.counts = counts; }

    /** Draws a step. Chains have up to eight legs, and a few reuse an id. */
    static Step any(RandomGenerator random, long number) {
        if (random.nextInt(5) == 0) {
            return new Export(8 * number, random.nextInt(CAPACITY));
        }
        return new Book(IntStream.range(0, 1 + random.nextInt(8)).mapToObj(leg -> new Transfer(
            8 * number + (leg > 0 && random.nextInt(20) == 0 ? -random.nextInt(200) : leg),
            ACCOUNTS.get(random.nextInt(4)), ACCOUNTS.get(random.nextInt(4)), 1 + random.nextInt(200))).toList());
    }

    @Override public Boolean apply(Step step) { return apply(0, step); }

    @Override public Boolean apply(long index, Step step) {
        boolean reply = true;
        switch (step) {
            case Book book -> {
                reply = ledger.apply(index, new Ledger.Book(book.chain()));
                assertEquals(bookInModel(index, book.chain()), reply, "the reply");
            }
            case Export export -> export(export);
        }
        check();
        return reply;
    }

    private boolean bookInModel(long index, List<Transfer> chain) {
        SortedMap<String, Long> balances = new TreeMap<>(model.balances);
        SortedMap<Long, Booking> bookings = new TreeMap<>(model.bookings);
        List<Booking> journal = new ArrayList<>(model.journal);
        for (Transfer leg : chain) {
            boolean isCovered = leg.from().equals("bank") || balances.getOrDefault(leg.from(), 0L) >= leg.cents();
            if (!isCovered || leg.id() <= model.archivedId || bookings.containsKey(leg.id())
                || journal.size() == CAPACITY) {
                counts.undoneAfterAnEvent += journal.size() > model.journal.size() ? 1 : 0;
                counts.full += journal.size() == CAPACITY ? 1 : 0;
                return false;
            }
            balances.merge(leg.from(), (long) -leg.cents(), Long::sum);
            balances.merge(leg.to(), (long) leg.cents(), Long::sum);
            journal.add(new Booking(model.dropped + journal.size() + 1, index, leg));
            bookings.put(leg.id(), journal.getLast());
        }
        model = new Model(model.archivedId, model.dropped, balances, bookings, journal);
        counts.booked++;
        return true;
    }

    private void export(Export export) {
        int count = Math.min(export.events(), model.journal.size());
        long dropped = model.dropped + count;
        long digest = ledger.journal.freeze().digests().getOrDefault(dropped, 0L);
        assertEquals(true, ledger.apply(new Ledger.Confirm(new Events.Cursor(dropped, digest))), "the confirmation");
        long belowId = export.id() - 400;
        ledger.apply(new Ledger.Archive(belowId));

        TreeMap<Long, Booking> bookings = new TreeMap<>(model.bookings);
        long archivedId = model.archivedId;
        while (!bookings.headMap(belowId).isEmpty() && bookings.firstEntry().getValue().number() <= dropped) {
            archivedId = bookings.pollFirstEntry().getKey();
        }
        model = new Model(archivedId, dropped, model.balances, bookings,
            List.copyOf(model.journal.subList(count, model.journal.size())));
    }

    private void check() {
        assertEquals(model.balances, new TreeMap<>(ledger.balances), "the balances");
        assertEquals(model.bookings, new TreeMap<>(ledger.bookings), "the bookings");
        assertEquals(ACCOUNTS.stream().sorted().flatMap(account -> model.bookings.values().stream()
            .map(Booking::transfer).filter(leg -> leg.from().equals(account) || leg.to().equals(account))
            .map(leg -> new StateIndex.Entry<>(account, leg.id()))).toList(),
            List.copyOf(ledger.byAccount), "the index");
        FrozenQueue<Booking> journal = ledger.journal.freeze();
        assertEquals(model.journal.stream().map(booking -> Map.entry(booking.number(), booking)).toList(),
            List.copyOf(journal.events().entrySet()), "the journal");
        assertEquals(model.dropped, ledger.journal.oldestCursor().number(), "the dropped events");
    }

    @Override public State snapshot() { return new State(ledger.snapshot(), model); }
    @Override public void restore(State state) {
        ledger.restore(state.ledger());
        model = state.model();
        counts.restored++;
        check();
    }
    @Override public long stateHash() { return ledger.stateHash(); }
}
