/**
 * Shows what a Raft node does. {@link io.balsa.monitor.Monitor} reads the node, {@link io.balsa.monitor.MonitorServer}
 * serves the readings over HTTP, and {@link io.balsa.monitor.MicrometerMetrics} publishes them to a registry.
 *
 * <p>The status page, which {@code MonitorServer} serves at {@code /}, counts an election's duration from the moment
 * when the member noticed the loss of the leader.
 *
 * <h2>In a service</h2>
 * {@code unreadyWhen} on the builder of {@code Monitor} lets the service add a reason of its own to {@code /ready}. A
 * Prometheus registry shows the same {@code raft_*} names and buckets. {@code node.metrics()} gives the figures without
 * the module.
 */
package io.balsa.monitor;
