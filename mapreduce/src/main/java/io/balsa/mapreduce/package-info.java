/**
 * Jobs in the manner of Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (OSDI 2004): what
 * a user writes ({@link io.balsa.mapreduce.Mapper}, {@link io.balsa.mapreduce.Reducer}, or the same over bytes), how a
 * job is described ({@link io.balsa.mapreduce.Job}) and how it is run ({@link io.balsa.mapreduce.MapReduce}).
 *
 * <p>Programs use this package, {@code samples} and {@code spark}. The other packages are for this module alone.
 * docs/mapreduce.md has an example, the settings of a job, and the rules for input, jars and threads.
 */
@NullMarked
package io.balsa.mapreduce;

import org.jspecify.annotations.NullMarked;
