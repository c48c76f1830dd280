/**
 * Holds a log, a storage and a transport that exist only on the heap. They carry the throw-away group of a JVM's
 * warm-up, and never a program's data. One thread runs all members of that group.
 */
@NullMarked
package io.balsa.raft.internal.scratch;

import org.jspecify.annotations.NullMarked;
