/**
 * Implements the log for the loop thread in {@code MmapRaftLog}. {@code LogWiring} recovers a log, connects its parts
 * and starts its threads.
 */
package io.balsa.mmap.internal.log;
