/**
 * Implements the log for the loop thread in {@code MmapRaftLog}. {@code LogWiring} recovers a log, connects its parts
 * and starts its threads, or gives their work to {@code LogPools}.
 */
package io.balsa.mmap.internal.log;
