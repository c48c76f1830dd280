/**
 * Turns the options of a comparison into a {@link io.balsa.benchmarks.rig.plan.Plan}, which says what to measure.
 * Scenarios with options of their own share the {@code OptionParser}.
 */
package io.balsa.benchmarks.rig.plan;
