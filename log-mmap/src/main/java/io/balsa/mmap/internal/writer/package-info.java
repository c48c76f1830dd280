/**
 * Brings records to the disk. {@code LogWriter} is the log thread, which writes through an {@code ActiveSegment};
 * {@code SegmentPreparer} allocates, reuses and frees segments on a thread of its own. In a pooled log, a
 * {@code PooledTask} takes the place of each thread. The page of {@code io.balsa.mmap.internal} lists the invariants.
 */
package io.balsa.mmap.internal.writer;
