/** Holds the interface that {@code SnapshotPace} implements. Programs use that record. */
package io.balsa.mmap.snapshot;
