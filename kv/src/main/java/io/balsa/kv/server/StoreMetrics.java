package io.balsa.kv.server;

import java.util.function.Consumer;

import io.balsa.kv.store.KvStateMachine;
import io.balsa.monitor.MetricSink;

/** Gives the store's figures their names as metrics. Any thread. */
record StoreMetrics(RespServer.Shared shared, OpenConnections open) implements Consumer<MetricSink> {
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
        sink.counter("raft_datagrams_rejected_total", "Datagrams that failed the check of the cluster key.",
            shared.replica().sealStatus().dropped());
    }
}
