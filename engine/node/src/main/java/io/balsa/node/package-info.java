/**
 * Assembles a member of a Raft group: the engine, its log on disk and its peers over UDP.
 *
 * <pre>
 *  BalsaNode    describes a member ----- start(machine) -----&gt; RaftNode
 *                                \                            /
 *                                 open() ---&gt; OpenNode --- start(machine)
 *
 *  BackupFile      the state of a running group in a file; Rescue makes one from a survivor's directory
 *  Restore         makes the directories of a new group from such a file
 *  LocalGroup      several members in one JVM, for tests
 *  NodeDirectory   finds out whose the directory is, formats or empties it
 *
 *  Amounts  ExitStatus   what Balsa's command lines have in common
 * </pre>
 *
 * <h2>Direct memory</h2>
 * A member's buffers are the ring of proposals ({@code proposalBytes}) and the tail of the log ({@code tailBytes}). A
 * buffer grows when it is full, a command is too long for it, or a follower lags behind its reach. It never shrinks,
 * and the smaller ones wait for the garbage collector. A start without memory names the option
 * {@code -XX:MaxDirectMemorySize}.
 *
 * <p>A buffer grows on a thread of its own, so the loop waits for no allocation. Other threads that offer wait for the
 * larger ring; a completion, which runs on the loop, is answered {@code OVERLOADED} until it is ready. The thread that
 * drives a {@code RaftAgent} waits like any other, so that its runs repeat. If the JVM refuses the memory, which takes
 * half a second and a full garbage collection, the member warns, goes on with what it has, and tries again after a
 * minute:
 * <ul>
 * <li>Without a larger ring, the member rejects calls as {@code OVERLOADED} while the ring is full, and commands longer
 * than an eighth of it.
 * <li>A leader without memory for a command longer than a third of the tail rejects its own {@code offer},
 * {@code propose} and {@code submit} as {@code OVERLOADED}. A {@code submit} that was sent before ends at once as
 * {@code Unknown(TIMEOUT)}. The leader tries to grow again after 5 s.
 * <li>If a follower submitted such a command, the leader drops it, and the follower's {@code submit} ends at once as
 * {@code Unknown(TIMEOUT)}. The follower warns, once in 10 s at most. Where either runs an older version, the follower
 * repeats the command until its timeout, and after 16,384 more commands holds back those without a {@code CommandId}:
 * give long commands a short timeout.
 * <li>A follower without memory for entries longer than a third of the tail stops, and names the option to raise.
 * </ul>
 */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
