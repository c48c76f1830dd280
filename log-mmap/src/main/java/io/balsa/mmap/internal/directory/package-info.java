/**
 * Keeps the small files beside the log: lock, vote, members and markers. {@code FileWatch} notices when a file of the
 * directory is removed or replaced.
 */
package io.balsa.mmap.internal.directory;
