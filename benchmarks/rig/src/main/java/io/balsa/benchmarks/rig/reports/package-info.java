/**
 * Holds the measured figures, and presents them. A {@link io.balsa.benchmarks.rig.reports.Cell} is one measurement with
 * its circumstances, and {@code Attempts} chooses which attempt of a disturbed start counts.
 * {@link io.balsa.benchmarks.rig.reports.Report} prints the tables, and {@code Written} writes JSON and charts.
 */
package io.balsa.benchmarks.rig.reports;
