/**
 * Reads a directory before its log is opened. {@code Recovery} finds what the log holds and changes nothing,
 * {@code Housekeeping} repairs what it found, and {@code Rebuild} empties a directory that is damaged.
 */
package io.balsa.mmap.internal.recovery;
