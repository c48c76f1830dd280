/**
 * Holds the benchmarks that the command line starts. {@link io.balsa.benchmarks.rig.scenarios.Rig} runs the comparison
 * of systems, with a {@code Measure} process for each start. The other classes each measure one property of Balsa. The
 * scenarios of links between hosts, of many groups and of overload have subpackages.
 */
package io.balsa.benchmarks.rig.scenarios;
