/**
 * Provides a replicated key/value store: the node ({@link io.balsa.kv.KvNode}) and its client
 * ({@link io.balsa.kv.KvClient}). docs/kv.md has the commands, sessions, errors and limits. This page has the commands
 * that Balsa's own tools and nodes use.
 *
 * <p>{@code KvClient} runs on its caller's thread and waits by parking; a platform thread writes its requests above
 * 32 KiB.
 *
 * <p>A plain write runs under a session that the node keeps for the connection, and is retried under the same number.
 * After {@code -UNKNOWN} the connection continues under another session. The ids of sessions are never used twice.
 * {@code -NOTLEADER} is followed by host:port, or by ? without a leader.
 *
 * <h2>For tools and other nodes</h2>
 * <pre>
 * BALSA.DIRECT [LEVEL]          OK; from now on requests on this connection are not passed on. With LEVEL, a node that
 *                               seals with a cluster key and has no certificate tells its committed level instead
 * BALSA.SHARED                  OK; from now on writes of different sessions on this connection keep no order
 * BALSA.NODES                   host:port at which clients reach the other members
 * BALSA.PATTERNS                the patterns that have a subscriber; after BALSA.DIRECT, like PUBSUB, only at this node
 * BALSA.KEY [proof [challenge]] a challenge; with the proof that the client holds the cluster key, all rights, and OK
 *                               or the node's proof for the client's challenge. Without TLS it implies BALSA.DIRECT
 * BALSA.AS user password        after BALSA.KEY: the next requests are passed on for the client with these two numbers
 * BALSA.CLUSTER                 the cluster id as a signed integer; after BALSA.DIRECT it needs no login
 * BALSA.USERS [change]          how often the users were changed; after BALSA.KEY, with a change: 1, or 0 if outdated
 * BALSA.RANGE prefix limit [after]
 *                               1 if keys were left out, else 0; then the keys of the prefix, after the key given
 * BALSA.TYPEDRANGE              between nodes: a range of keys, with their types
 * BALSA.EXEC                    between nodes: a whole transaction
 * BALSA.TRY client sequence acknowledged command...
 *                               between nodes: as BALSA.DO, but if this node lacks a script that the command names,
 *                               -UNAVAILABLE, and the number stays free
 * BALSA.PACKED                  between nodes, before a request: its reply comes as one bulk string
 * BALSA.READINDEX               an index; a state that shows the entries up to it shows all acknowledged before
 * BALSA.SNAPSHOT [index]        has this node take a snapshot of a state that shows the entries up to index at least;
 *                               names and values in turn: index, term, bytes, stateHash, contentHash, clusterId
 *                               (hexadecimal, these three), members (separated by commas), and where the snapshot has
 *                               them configurationIndex and configuration (hexadecimal). Answered when it is durable.
 *                               Clients get at most one a second; further requests wait
 * BALSA.FETCH index offset      bytes of the state in the snapshot this connection had taken, or in the newest: from
 *                               offset 0, then in order; none at the end. For four connections at once; one that asks
 *                               for nothing for 60 seconds has to begin again
 * BALSA.MEMBER LIST             the group, as one JSON object: leader, term, clusterId, durability, level,
 *                               membersIndex, changing, members [{id, role, address, store}]; role: voter, learner,
 *                               joining or leaving. Only the leader answers this and the next ones, others -NOTLEADER
 * BALSA.MEMBER ADD id host:port [LEARNER] | REPLACE leaving id host:port | REMOVE id | MOVE id host:port | CANCEL
 *              | UPGRADE
 *                               the same, when it is done. -UNKNOWN: not yet; ask again to wait on
 * BALSA.LEADER MOVE [id]        the same, when another node leads
 * BALSA.STATUS                  this node, as one JSON object; docs/operations.md lists the fields
 * </pre>
 *
 * <h2>Inside</h2>
 * The other packages are for this module alone. Each needs only those below it.
 * <pre>
 * kv
 * client   server     how a client finds its answer; how a node gives one
 * resp                the protocol
 * store               the replicated state
 * script              Lua
 * command             what each command does
 * data                values and replies
 * </pre>
 */
@NullMarked
package io.balsa.kv;

import org.jspecify.annotations.NullMarked;
