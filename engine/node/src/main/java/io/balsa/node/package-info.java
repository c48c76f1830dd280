/**
 * Assembles a member of a Raft group: the engine, its log on disk and its peers over UDP.
 *
 * <pre>
 *  BalsaNode    describes a member ----- start(machine) -----&gt; RaftNode
 *
 *  BackupFile      the state of a running group in a file; Rescue makes one from a survivor's directory
 *  Replay          shows the past states in a directory, entry by entry
 *  Restore         makes the directories of a new group from such a file
 *  LocalGroup      several members in one JVM, for tests
 *  NodeDirectory   finds out whose the directory is, formats or empties it
 * </pre>
 *
 * <p>docs/embedding.md describes starts, docs/recovery.md backups and restores, and docs/state-on-disk.md what a start
 * does with the mark of an {@code OnDisk} state machine.
 *
 * <p>Before it creates a directory, a start refuses contradictory options, missing flags and unsupported libraries. The
 * file {@code .state-on-disk} makes a rebuild without the state machine refuse to empty the directory;
 * {@code MmapStorage.prepareRebuild} empties any directory.
 *
 * <h2>How buffers grow</h2>
 * The ring of proposals and the tail of the log grow when they are full, a command is too long for them, or a follower
 * lags behind their reach. A thread of its own allocates, so the loop never waits for that. Other threads that offer
 * wait for the larger ring, as does the thread that drives a {@code RaftAgent}, so that its runs are deterministic. A
 * completion runs on the loop, and is answered {@code OVERLOADED} meanwhile.
 *
 * <p>The JVM takes half a second and a full garbage collection to refuse the memory. So the member tries again only
 * after a minute, or after 5 s where a leader lacks the room for a long command. docs/api.md lists the symptoms.
 */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
