package outbox;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.LeaderListener;
import io.balsa.typed.TypedNode;
import org.pcollections.TreePMap;
import outbox.Tickets.Command;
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
    private ScheduledExecutorService worker;

    Courier(TypedNode<Command, Boolean> node, Tickets tickets, Receiver receiver) {
        this.node = node;
        this.tickets = tickets;
        this.receiver = receiver;
    }

    @Override public void onReady(long term) {
        worker = Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
        worker.scheduleWithFixedDelay(this::deliver, 0, 200, TimeUnit.MILLISECONDS);
    }

    @Override public void onEnded(long term) { worker.shutdownNow(); }

    private void deliver() {
        try {
            TreePMap<Long, String> outbox = node.read(tickets::snapshot, TIMEOUT).outbox();
            long clusterId = node.raft().status().clusterId();
            long delivered = 0;
            try {
                for (Map.Entry<Long, String> ticket : outbox.entrySet()) {
                    receiver.receive(clusterId, ticket.getKey(), ticket.getValue());
                    delivered = ticket.getKey();
                }
            } finally { // a receiver that often fails would otherwise get the same first tickets for ever
                if (delivered > 0) {
                    node.submit(new Delivered(delivered), TIMEOUT).orElseThrow();
                }
            }
        } catch (IOException | RuntimeException e) { // an uncaught one would end the schedule
            System.getLogger("outbox").log(System.Logger.Level.WARNING, "a delivery failed, and is retried: " + e);
        }
    }
}
