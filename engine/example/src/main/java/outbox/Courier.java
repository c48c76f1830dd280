package outbox;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.Events;
import io.balsa.raft.Events.Cursor;
import io.balsa.raft.LeaderListener;
import io.balsa.typed.TypedNode;
import outbox.Tickets.Command;
import outbox.Tickets.Confirm;
import outbox.Tickets.Delivered;

/** Delivers the outbox while its member leads: each ticket at least once, and only after all earlier ones. */
final class Courier implements LeaderListener {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Stands for the call to another service. It returns once that service has the ticket for good. */
    interface Receiver {
        void receive(long clusterId, long number, String buyer) throws IOException;
    }

    private final TypedNode<Command, Boolean> node;
    private final Tickets tickets;
    private final Receiver receiver;
    private Thread worker;
    /** Is new in each term. An interrupt alone would not do, since the receiver may swallow it. */
    private AtomicBoolean termHasEnded;

    Courier(TypedNode<Command, Boolean> node, Tickets tickets, Receiver receiver) {
        this.node = node;
        this.tickets = tickets;
        this.receiver = receiver;
    }

    @Override public void onReady(long term) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        termHasEnded = hasEnded;
        worker = Thread.ofVirtual().start(() -> run(hasEnded));
    }

    @Override public void onEnded(long term) {
        termHasEnded.set(true);
        worker.interrupt();
    }

    private void run(AtomicBoolean hasEnded) {
        while (!hasEnded.get()) {
            try {
                deliver(hasEnded);
            } catch (IOException | RuntimeException e) {
                pauseAfter(e);
            }
        }
    }

    private void deliver(AtomicBoolean hasEnded) throws IOException {
        boolean confirmsByCursor = node.read(() -> tickets.version >= 1, TIMEOUT);
        Cursor oldest = node.read(tickets.outbox::oldestCursor, TIMEOUT);
        if (!(node.events(tickets.outbox, oldest, TIMEOUT) instanceof Events.Batch<String> batch)) {
            return; // the outbox has moved on, as when another courier has confirmed
        }
        long clusterId = node.raft().status().clusterId();
        Cursor delivered = oldest;
        try {
            for (Events.Event<String> ticket : batch.events()) {
                if (hasEnded.get()) {
                    break;
                }
                receiver.receive(clusterId, ticket.cursor().number(), ticket.value());
                delivered = ticket.cursor();
            }
        } finally { // a receiver that often fails would otherwise get the same first tickets for ever
            if (!delivered.equals(oldest)) {
                Command command = confirmsByCursor ? new Confirm(delivered) : new Delivered(delivered.number());
                node.submit(command, TIMEOUT).orElseThrow();
            }
        }
    }

    private static void pauseAfter(Exception failure) {
        try {
            Thread.sleep(200);
            System.getLogger("outbox").log(Level.WARNING, "a delivery failed, and is retried: " + failure);
        } catch (InterruptedException leadsNoMore) {
            // The flag of the term ends the loop.
        }
    }
}
