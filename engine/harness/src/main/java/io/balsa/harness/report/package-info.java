/**
 * Prints and draws what this repository's benchmarks measure.
 *
 * <p>A {@link io.balsa.harness.report.Spread} sums up the repeats of a figure, and a
 * {@link io.balsa.harness.report.Table} prints rows as Markdown. A {@link io.balsa.harness.report.Chart} draws lines
 * and {@link io.balsa.harness.report.Bars} draws bars, both as SVG. A system has the same
 * {@link io.balsa.harness.report.SystemColour} in every chart of lines.
 */
package io.balsa.harness.report;
