/**
 * Shows what a Raft node does. {@link io.balsa.monitor.Monitor} reads the node, {@link io.balsa.monitor.MonitorServer}
 * serves the readings over HTTP, and {@link io.balsa.monitor.MicrometerMetrics} publishes them to a registry.
 */
package io.balsa.monitor;
