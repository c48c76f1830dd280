package till;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.typed.RecordCodec;
import till.first.Till;
import till.first.Till.Command;
import till.first.Till.Pay;
import till.first.Till.Receipt;

/** Pays in bursts until it is stopped, as a remote client of the first release, and keeps the receipts. */
final class Payer implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(120);
    /** The most payments that are under way at a time. */
    static final int BURST = 10;

    final List<Receipt> receipts = new CopyOnWriteArrayList<>();
    private final FutureTask<Void> paying;
    private volatile boolean isStopping;

    Payer(BalsaClient client) {
        paying = new FutureTask<>(() -> pay(client));
        Thread.startVirtualThread(paying);
    }

    /** Returns the amount of a payment. Its fee depends on the rounding. */
    static int cents(int place) {
        return 100 * place + 70;
    }

    private Void pay(BalsaClient client) throws InterruptedException {
        try (CommandStream<Command, Receipt> stream = client.stream(RecordCodec.ofMachine(Till.class), TIMEOUT)) {
            for (int sent = 0; !isStopping; sent += BURST) {
                receipts.addAll(IntStream.range(sent, sent + BURST)
                    .mapToObj(place -> stream.submitAsync(new Pay(cents(place)), TIMEOUT)).toList()
                    .stream().map(outcome -> outcome.join().orElseThrow()).toList());
                Thread.sleep(150); // leaves the CPU to the members that start
            }
        }
        return null;
    }

    /** Waits for a burst that is sent after this call began. Throws if a payment has failed. */
    void awaitBurst() throws ExecutionException, InterruptedException {
        for (final int wanted = receipts.size() + 2 * BURST; receipts.size() < wanted; Thread.sleep(10)) {
            if (paying.isDone()) {
                paying.get();
            }
        }
    }

    /** Waits for the payments that are under way. Throws if one has failed. */
    void stop() throws ExecutionException, InterruptedException {
        isStopping = true;
        paying.get();
    }

    @Override
    public void close() {
        paying.cancel(true);
    }
}
