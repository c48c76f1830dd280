/**
 * A replicated key/value store: the node ({@link io.balsa.kv.KvNode}) and its client ({@link io.balsa.kv.KvClient}).
 *
 * <h2>What a node understands</h2>
 * RESP2 and RESP3 over TCP, as redis-cli and client libraries speak them. Any node accepts any request; one that does
 * not lead passes it on to the leader. Keys are at most 64 KiB, values 1 MiB (after APPEND too), a command 2 MiB in
 * all, a reply of several values 16 MiB; what is larger is refused and not logged.
 * <pre>
 * SET key value                 OK                        GET key               value, or null
 * APPEND key suffix             its length then           STRLEN key            its length, 0 if absent
 * DEL key...                    how many were there       EXISTS key...         how many are there
 * CAS key expected new          1, or 0: not as expected  CASABSENT key new     1, or 0: it is there
 * INCR DECR key                 the sum                   INCRBY DECRBY key n   the sum
 * MSET key value...             OK, all at once           MGET key...           values of one moment
 * KEYS prefix*                  at most 10,000            DBSIZE                how many keys there are
 * SCAN cursor [MATCH prefix*] [COUNT n]
 * PING ECHO QUIT RESET INFO ROLE SELECT 0 HELLO COMMAND CONFIG GET WAIT WAITAOF     see docs/clients.md
 * SUBSCRIBE UNSUBSCRIBE PSUBSCRIBE PUNSUBSCRIBE PUBLISH, PUBSUB CHANNELS | NUMSUB | NUMPAT
 * SENTINEL MASTERS | MYID, SENTINEL GET-MASTER-ADDR-BY-NAME | MASTER | REPLICAS | SENTINELS mymaster
 * CLIENT ID | GETNAME | SETNAME name | SETINFO what value | REPLY ON|OFF|SKIP | NO-EVICT ON|OFF | NO-TOUCH ON|OFF
 *        | INFO | LIST | KILL
 * SAVE                          OK, when this node has taken a snapshot; BGSAVE: when it has been told to
 * </pre>
 * Requests are arrays of bulk strings, or lines of words with the quotes of Redis.
 *
 * <p>There are no transactions. What stands between MULTI and EXEC or DISCARD is refused, each request by itself, and
 * EXEC answers {@code -EXECABORT}. After SELECT 1 to 15 requests about keys are refused until SELECT 0. A client that
 * sends many requests at once cannot hold back the rest when it reads that the first was refused.
 *
 * <p>A SCAN reads each step from a fresh state, after the last key of the step before, in the order of unsigned bytes:
 * a key that is there throughout is given exactly once. Its cursors are known to the node that gave them, the
 * newest 4,096 of them.
 *
 * <h2>Order and consistency</h2>
 * Replies come in the order of requests. Everything is linearizable, reads included. On one connection a read sees the
 * writes before it and none after it, also when all were sent at once. Writes of a connection
 * are executed in its order.
 *
 * <p>A connection may have its reads served by the node it is connected to; writes still go to the leader.
 * <pre>
 * BALSA.READS LEADER            OK; as on a new connection. Also READWRITE, RESET
 * BALSA.READS ANYWHERE          OK; linearizable, from this node's state. Also READONLY
 * BALSA.READS milliseconds      OK; at most so old, and showing the connection's own writes
 * BALSA.READS STALE             OK; whatever this node has, also without a leader
 * BALSA.READS                   the present setting
 * BALSA.AGE                     milliseconds that the last read may have been old; 0: linearizable, -1: unknown
 * </pre>
 *
 * <h2>Exactly once</h2>
 * A plain write runs under a session that the node keeps for the connection, and is retried under the same number until
 * its outcome is known or the request deadline (5 s by default) has passed. A client that wants to retry by itself,
 * over several nodes, opens its own session:
 * <pre>
 * BALSA.OPEN                    a client id, never used twice
 * BALSA.DO client seq ack CMD arguments...
 *                               executes CMD (an operation of the first six lines above) once, whichever node it
 *                               is sent to and however often; answers as CMD does.
 *                               seq: 1, 2, 3, ... within the session.
 *                               ack: the highest seq such that this client has its reply and all before it
 * BALSA.CLOSE client            1, or 0: not known
 * </pre>
 * A session keeps the replies above {@code ack}: at most 1,024 of them, about 1 MiB, 64 MiB for all sessions. The group
 * knows 16,384 sessions; one more lets the one expire that was used least recently.
 *
 * <h2>Access</h2>
 * A node speaks TLS when it has {@link io.balsa.kv.NodeTls}, and clients bring {@link io.balsa.kv.Credentials}. Users
 * need level 2 and a cluster key; docs/ACCESS.md has their rules and rights.
 * <pre>
 * AUTH [user] password          OK. Also HELLO 2|3 [AUTH user password] [SETNAME name]; RESET logs out
 * ACL SETUSER name rule... | DELUSER name... | GETUSER name | LIST | USERS      for admins
 * ACL WHOAMI | CAT | GENPASS [bits]
 * </pre>
 * A session belongs to the user that opened it, and is unknown to the others.
 *
 * <h2>Errors</h2>
 * The first word says what is certain.
 * <pre>
 * -ERR             wrong for this command or the value it met; no effect
 * -TOOLARGE        a limit is exceeded; not executed
 * -UNAVAILABLE     no leader took it in time; not executed
 * -OVERLOADED      too much is under way; not executed
 * -DISKFULL        the leader's disk is full; not executed. So are later writes of the same pipeline
 * -OOM             the state would outgrow the heap of a node; not executed. What follows in the pipeline goes on
 * -UNKNOWN         it may have been executed, or may yet be, once. A plain connection goes on under another session
 * -STALE           BALSA.DO: executed before, its reply is no longer kept
 * -SEQUENCE        BALSA.DO: not the number that follows; not executed
 * -SESSIONEXPIRED  BALSA.DO: the session is not known; this attempt was not executed, an earlier one may have been
 * -NOAUTH          the client has not authenticated, or its user or password is gone; not executed
 * -NOPERM          the user lacks the right; not executed
 * -WRONGPASS       the login failed; the connection stays as it was
 * -NOTLEADER       host:port, or ? if nobody leads now; only after BALSA.DIRECT; not executed
 * </pre>
 * What is not RESP is answered {@code -ERR Protocol error ...} and the connection closed; HTTP is closed unanswered.
 *
 * <h2>For tools and other nodes</h2>
 * <pre>
 * BALSA.DIRECT                  OK; from now on requests on this connection are not passed on
 * BALSA.NODES                   host:port at which clients reach the other members; none at level 1
 * BALSA.KEY [proof]             a challenge; with the proof that the client holds the cluster key, OK and all rights
 * BALSA.AS user password        after BALSA.KEY: the next requests are passed on for the client with these two numbers
 * BALSA.USERS [change]          how often the users were changed; after BALSA.KEY, with a change: 1, or 0 if outdated
 * BALSA.RANGE prefix limit [after]
 *                               1 if keys were left out, else 0; then the keys of the prefix, after the key given
 * BALSA.READINDEX               an index; a state that shows the entries up to it shows all acknowledged before
 * BALSA.SNAPSHOT [index]        has this node take a snapshot of a state that shows the entries up to index at least;
 *                               names and values in turn: index, term, bytes, stateHash, contentHash, clusterId
 *                               (hexadecimal, these three), members (separated by commas), and where the snapshot has
 *                               them configurationIndex and configuration (hexadecimal). Answered when it is durable.
 *                               At most one a second is taken because clients ask; who asks meanwhile waits its turn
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
 * BALSA.STATUS                  this node, as one JSON object: id, role, term, leader (-1: none known), firstIndex,
 *                               lastIndex, durableIndex, commitIndex, appliedIndex, voter, standing (voter, learner,
 *                               joining, follower, rebuilding, vote_lost, removed), durability (forced, memory_quorum),
 *                               unforced (how many entries at the log's end), quorumTrouble (null, or why no quorum can
 *                               be formed), clusterId (hexadecimal), elections, peers [{id, matchIndex, nextIndex,
 *                               streaming, connected, resp}], snapshotIndex (0: none), snapshotsTaken,
 *                               snapshotsInstalled, snapshotWriting, snapshotFailure (null, or why), sessions, keys,
 *                               framesDropped, sendsRefused, checkIndex, stateHash, agreedIndex, mismatch (null, or
 *                               which voters' states differ), slowApplies, slowestApplyMs, level, membersIndex,
 *                               changing, members, removed, failure (null, or why it stopped)
 * </pre>
 *
 * <h2>Inside</h2>
 * The other packages are for this module alone. Each needs only those below it.
 * <pre>
 * kv
 * client   server     how a client finds its answer; how a node gives one
 * resp                what both say to each other
 * store               the replicated state
 * </pre>
 */
@NullMarked
package io.balsa.kv;

import org.jspecify.annotations.NullMarked;
