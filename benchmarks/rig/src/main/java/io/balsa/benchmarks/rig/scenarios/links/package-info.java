/**
 * Measures systems across emulated network links, for {@code rig --layout hosts}.
 * {@link io.balsa.benchmarks.rig.scenarios.links.HostsMeasure} puts one system through the trials on each link.
 */
package io.balsa.benchmarks.rig.scenarios.links;
