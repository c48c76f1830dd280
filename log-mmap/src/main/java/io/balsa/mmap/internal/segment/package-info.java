/**
 * Defines the log's files and reads them: {@code Records} has the fields of a record, {@code SegmentView} walks a
 * segment, and {@code IndexMap} finds an entry. {@link io.balsa.mmap} draws the format.
 */
package io.balsa.mmap.internal.segment;
