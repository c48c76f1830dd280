/**
 * Runs the same jobs on Apache Spark, for input that is too much for one computer. Nothing else of Balsa knows Spark or
 * this package: it is found as an {@code Engine}, and needs Spark's jars on the class path when it
 * runs.
 *
 * <p>Tasks remain Balsa's, because Spark's operators combine on the heap and leave values unordered. That costs a copy
 * on local disk at each end. Counters travel through the shuffle, since accumulators count every attempt.
 */
package io.balsa.mapreduce.spark;
