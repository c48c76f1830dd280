package io.balsa.monitor;

import io.balsa.raft.PortMetrics;

/** Names the metrics of a client port. */
final class PortSeries {
    private static final String REFUSALS = "raft_port_refusals_total";
    private static final String REFUSALS_HELP = "Requests for this group that the client port did not serve.";

    private PortSeries() {
    }

    static void write(PortMetrics port, MetricSink sink) {
        sink.gauge("raft_port_clients", "Clients of the whole client port.", port.clients());
        sink.gauge("raft_port_queued_bytes", "Answers that wait to be sent, at the whole client port.",
            port.queuedBytes());
        sink.counter("raft_port_stray_requests_total", "Requests for no group of the client port.",
            port.strayRequests());
        sink.counter("raft_port_requests_total", "Requests of remote clients for this group, with repetitions.",
            port.requests());
        sink.gauge("raft_port_pending_bytes", "Memory of this group's requests under way at the client port.",
            port.requestBytes());
        sink.counter(REFUSALS, REFUSALS_HELP, port.overloaded(), "reason", "overloaded");
        sink.counter(REFUSALS, REFUSALS_HELP, port.forbidden(), "reason", "forbidden");
        sink.counter(REFUSALS, REFUSALS_HELP, port.invalid(), "reason", "invalid");
        sink.counter(REFUSALS, REFUSALS_HELP, port.unavailable(), "reason", "unavailable");
    }
}
