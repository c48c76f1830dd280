/**
 * Measures a group that is offered more than it can serve. {@link io.balsa.benchmarks.rig.scenarios.overload.Overload}
 * raises the rate of calls at a {@code SlowGroup}.
 */
package io.balsa.benchmarks.rig.scenarios.overload;
