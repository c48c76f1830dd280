package payments;

import java.time.Duration;

import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.client.EventQuery;
import io.balsa.node.BalsaNode;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateIndex;
import io.balsa.typed.TypedNode;
import payments.Ledger.Book;
import payments.Ledger.Booking;
import payments.Ledger.Command;

/** Runs one member of the ledger. Any caller may book, and only the key named "exporter" may confirm and archive. */
public record LedgerServer(Ledger ledger, TypedNode<Command, Boolean> node, ClientPort port) implements AutoCloseable {
    public static final EventQuery<Booking> JOURNAL =
        new EventQuery<>("journal", RecordCodec.of(Booking.class).exact());

    record History(StateIndex<String, Long> ids, FrozenMap<Long, Booking> bookings) {}

    public static LedgerServer start(BalsaNode member, String address, ClientKeys keys) {
        Ledger ledger = new Ledger();
        TypedNode<Command, Boolean> node = TypedNode.start(member, ledger);
        try {
            ClientPort port = ClientPort.on(address).keys(keys)
                .serve(node, RecordCodec.ofMachine(Ledger.class).commands(),
                    (caller, command) -> command instanceof Book || caller.equals("exporter"))
                .events(node, JOURNAL, ledger.journal)
                .start();
            return new LedgerServer(ledger, node, port);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Adds up all of an account's bookings, while commands go on. */
    public long turnover(String account, Duration timeout) {
        History history =
            node.read(() -> new History(ledger.byAccount.at(account).freeze(), ledger.bookings.freeze()), timeout);
        return history.ids().stream().mapToLong(entry -> history.bookings().get(entry.key()).transfer().cents()).sum();
    }

    @Override public void close() {
        port.close();
        node.close();
    }
}
