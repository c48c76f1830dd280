package io.balsa.kv.server.connection;

import java.util.function.Consumer;

import io.balsa.kv.resp.TlsContext;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.monitor.MetricSink;

/**
 * Reports the store's current figures to a sink as metrics: keys, sessions, heap, clients, the certificate's expiry and
 * rejected datagrams. Any thread may call it.
 */
public record StoreMetrics(Shared shared, OpenConnections open) implements Consumer<MetricSink> {
    @Override
    public void accept(MetricSink sink) {
        final KvStateMachine machine = shared.machine();
        sink.gauge("kv_keys", "Keys in this node's state.", machine.view().map().size());
        sink.gauge("kv_keys_expiring", "Keys that have an expiry.", machine.view().expiries().size());
        sink.gauge("kv_blocked_clients", "Clients that wait in a blocking command.", shared.router().waiters().size());
        sink.gauge("kv_sessions", "Open client sessions.", machine.sessionCount());
        sink.gauge("kv_state_bytes", "Estimated heap of the state.", machine.heapBytes());
        sink.gauge("kv_state_limit_bytes", "Heap that the state may take.", shared.router().gate().limit());
        sink.gauge("kv_connections", "Open RESP connections.", open.size());
        sink.gauge("kv_connections_limit", "RESP connections that this node admits.", open.places());
        shared.access().protection().tls().flatMap(TlsContext::dates).ifPresent(dates -> sink.gauge(
            "kv_tls_expiry_timestamp_seconds", "Unix time at which the certificate or one of its issuers ends.",
            dates.chainUntil().getEpochSecond()));
        sink.counter("raft_datagrams_rejected_total", "Datagrams that failed the check of the cluster key.",
            shared.replica().sealStatus().dropped());
    }
}
