/**
 * Puts load on a system, and times each operation. A {@link io.balsa.benchmarks.rig.load.Subject} is the system as its
 * caller sees it. {@link io.balsa.benchmarks.rig.load.Caller} drives it from one thread, and {@code BlockingCallers}
 * from a virtual thread for each outstanding call. {@code WarmUp} decides when measuring may begin, and {@code Floors}
 * times the disk and the network alone.
 */
package io.balsa.benchmarks.rig.load;
