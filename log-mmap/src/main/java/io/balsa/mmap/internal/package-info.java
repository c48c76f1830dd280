/**
 * Implements the storage in layers. Internal: it may change in any version. Each package uses only those above it in
 * this list, and of the API only {@code MmapConfig} and {@code SnapshotPace}.
 *
 * <pre>
 *  disk       the calls of the operating system, behind one interface that tests make fail
 *  snapshot   the snapshot files
 *  segment    the format of the log: records, segment files and their index
 *  tail       the memory that the loop thread and the log thread share
 *  directory  the small files beside the log: lock, vote, members and marks
 *  recovery   reads a directory at a start, repairs it, or empties it for a rebuild
 *  writer     the log thread and the preparer
 *  log        the loop thread's side of the log, and the wiring of all parts
 * </pre>
 */
package io.balsa.mmap.internal;
