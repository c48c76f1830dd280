/**
 * Takes a follower's requests to the leader's client port, and checks that members reach each other there. Internal
 * to the server.
 * <pre>
 * Forwarder       opens the routes below
 * RemoteRoute     one round on a connection of its own, borrowed from Upstreams
 * SharedRoute     one short round, which ForwardBatcher sends together with those of other clients
 * Successors      connects to the other members while they elect a new leader
 * PeerPorts       opens every connection to a member, and refuses a node of another cluster
 * HandshakePace   makes a crowd of rounds wait for free connections, instead of a TLS handshake each
 * LeaderPath      a follower's probe of the leader's port
 * FollowerHeaps   the leader's poll of its followers' memory limits
 * ClientPaths     what these two have found, for readiness and the status
 * </pre>
 *
 * <h2>Shared routes</h2>
 * A follower has two senders for each user's writes and two for its reads, and up to eight where the leader is slow to
 * answer. A sender writes all waiting rounds to one connection. Each write keeps its client's session and number, so
 * after a failure the client's pipeline repeats the write, and it is executed exactly once. The call that opens a
 * session travels with the writes.
 * <ul>
 * <li>A retry takes a connection of its own, except the first one with each new leader.
 * <li>A batch takes a connection of its own if it holds a script, a blocking or searching command, over 64 requests, or
 * over 16 KiB, counting the replies that the follower's state predicts.
 * <li>Where the replies turn out longer, the sender drops those of reads, and the client's own connection repeats the
 * reads. Replies of writes count against a budget until they are written; beyond it, the session is asked for them
 * again.
 * </ul>
 *
 * <h2>A change of leader</h2>
 * When the leader's port refuses a follower, that follower connects to the other members during the election, and keeps
 * the connection to the winner. Retries try the closed port again after 100 ms. Hundreds of TLS handshakes would take
 * seconds on a young JVM, so under the cluster key a follower makes four at a time, and the other rounds take the
 * connections that come free.
 *
 * <h2>A forgotten connection</h2>
 * When a firewall forgets a follower's TCP connection to the leader, the follower notices within about three seconds
 * and repeats its requests on a new one. A request ends as {@code -UNKNOWN} if it was cut off in the middle of its
 * upload, or if its pipeline's replies exceed the 1 MiB that a session keeps. An overloaded leader that is silent for a
 * second looks like such a firewall. The follower then connects once more, and waits on that connection while the other
 * member leads, for up to the request's 4 s.
 */
package io.balsa.kv.server.forward;
