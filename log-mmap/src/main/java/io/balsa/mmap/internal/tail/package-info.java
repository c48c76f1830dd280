/**
 * Holds what the loop thread and the log thread share: the newest records in {@code Tail}, and in {@code Progress} how
 * far each thread has come.
 */
package io.balsa.mmap.internal.tail;
