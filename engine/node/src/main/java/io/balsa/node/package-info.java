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
 */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
