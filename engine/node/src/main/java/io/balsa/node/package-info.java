/**
 * Assembles a member of a Raft group: the engine, its log on disk and its peers over UDP.
 *
 * <pre>
 *  BalsaNode    describes a member ----- start(machine) -----&gt; RaftNode
 *
 *  BackupFile      the state of a running group in a file; Rescue makes one from a survivor's directory
 *  Restore         makes the directories of a new group from such a file
 *  LocalGroup      several members in one JVM, for tests
 *  NodeDirectory   finds out whose the directory is, formats or empties it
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
 *
 * <h2>Backups</h2>
 * {@code BackupFile.save} and {@code Rescue.saveTo} need a machine with {@code freeze} and {@code restore}.
 * {@code BackupFile.verify(file)} checks the checksums; only a restore shows whether a later program can read the
 * state. A restored group has the backup's level, answers a repeated {@code CommandId} as before, and has indexes that
 * begin at least 10^12 above the backup's.
 *
 * <h2>Checks at a start</h2>
 * Before it creates a directory, a start refuses contradictory options, missing flags (it prints the line to add),
 * Agrona before 2.4.1 and any Aeron but 1.51.x. Versions are read from manifests, so a merged jar is not checked.
 *
 * <h2>Starts with a state on disk</h2>
 * A start compares the mark of an {@code OnDisk} machine with the member's directory:
 * <table class="striped">
 * <caption>What a start does with the mark</caption>
 * <tr><th>the node finds <th>it does <th>with {@code rebuild(true)}
 * <tr><td>a mark that reaches its log <td>checks hash, time and date, forces the mark, and applies from the next entry
 * <td>the same
 * <tr><td>a snapshot that is newer than the mark <td>clears the state and restores the snapshot <td>the same
 * <tr><td>no mark, and a whole log or a snapshot that reaches it <td>clears the state and builds it from those <td>the
 * same
 * <tr><td>a damaged log, or a gap between mark and log <td>refuses <td>empties the directory, keeps the state, and is
 * sent what follows the mark
 * <tr><td>no mark, and a log without its front <td>refuses <td>empties the directory, <b>deletes the state</b>, and is
 * filled by its peers
 * <tr><td>an unreadable snapshot that the mark covers <td>refuses <td>sets the file aside
 * <tr><td>a damaged mark, or a state that contradicts its hash, time or date <td>refuses <td>refuses, since a changed
 * program may be the cause
 * <tr><td>a directory that is empty, has lost its vote file, is another one or an older copy <td>refuses <td>empties
 * the directory and <b>deletes the state</b>; its votes count as lost
 * <tr><td>the mark of another cluster or node <td>refuses <td>refuses
 * </table>
 *
 * <p>{@code BalsaNode.start} asks the machine for its mark. A program that opens the member first must call
 * {@code open(machine)}: plain {@code open()} knows no mark. The file {@code .state-on-disk} in the directory makes a
 * rebuild without the machine refuse to empty it. {@code MmapStorage.prepareRebuild} empties any directory.
 *
 * <p>A program whose {@code open} misses the mark, say under a renamed key, loses the state at each member that it
 * starts with {@code rebuild(true)}.
 */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
