package io.balsa.kv.server.net;

import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Tells the operator of connections that spoke HTTP and were closed, at most once a minute. Any thread. */
public final class WebPages {
    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier clock;
    private final Consumer<String> operator;
    private final AtomicLong nextAtNs;

    /**
     * Creates a reporter that reads the time in nanoseconds from {@code clock}, and passes its messages to
     * {@code operator}.
     */
    public WebPages(LongSupplier clock, Consumer<String> operator) {
        this.clock = clock;
        this.operator = operator;
        nextAtNs = new AtomicLong(clock.getAsLong());
    }

    /**
     * Reports that the connection from {@code client} was closed for speaking HTTP, unless a report was made within the
     * last minute. The caller closes the connection.
     */
    public void closed(SocketAddress client) {
        final long nowNs = clock.getAsLong();
        final long dueNs = nextAtNs.get();
        if (nowNs - dueNs >= 0 && nextAtNs.compareAndSet(dueNs, nowNs + PAUSE_NS)) {
            operator.accept("closed a connection from " + client + " that speaks HTTP; nothing of it was executed. "
                + "Look for a web page or a probe that is pointed at this port");
        }
    }
}
