/**
 * Lets a process use a Raft group without being a member of it. Each member opens a
 * {@link io.balsa.client.ClientPort}, and a {@link io.balsa.client.BalsaClient} submits commands in order, asks
 * {@linkplain io.balsa.client.Query queries} and reads the feed at whichever member answers.
 *
 * <h2>Dependencies</h2>
 * This module brings neither the log nor Chronicle, so a client may leave out the JVM flags for Chronicle. A client
 * whose commands are records takes {@code RecordCodec.ofMachine} from {@code typed}, and leaves the member out:
 * <pre>{@code
 * <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
 * <dependency>
 *   <groupId>io.balsa</groupId><artifactId>typed</artifactId>
 *   <exclusions><exclusion><groupId>io.balsa</groupId><artifactId>node</artifactId></exclusion></exclusions>
 * </dependency>
 * }</pre>
 *
 * <h2>Serving</h2>
 * A typed node is served without codecs. A machine of bytes needs {@code ExactlyOnce}, and the codecs of its commands
 * and replies. One port can serve several groups of different names.
 *
 * <h2>Streams</h2>
 * A client's stream has the order, outcomes and window of a member's. {@code REPLY_GONE} also stands for a reply that
 * is unreadable or too long; the client logs the reason for a stream's first unreadable one. When a port or its node
 * refuses a command, the stream's unanswered commands are {@code Unknown}, since a newer member may have accepted a
 * copy. A port takes as many commands of a stream as have replies of 8 MiB together, and the client repeats the rest.
 *
 * <p><b>List only ports of the group.</b> A stream outlasts an outage of any length, with one exception: if a listed
 * port answers that it does not serve the group, and the members stay silent for about 30 rounds of attempts, the
 * stream ends with that port's message.
 *
 * <h2>Queries and the feed</h2>
 * Each request carries the highest index that the client has seen, and a member that is behind it refuses. When one
 * member's log no longer reaches a feed's position, the client asks the others. It returns {@code Gone} once all
 * members have said so, or once the others have been silent for a few attempts of about three election timeouts each.
 * Then load the state with {@code look}, and go on at {@code Feed.Position.after(seen.index())}.
 *
 * <h2>Failover</h2>
 * Any member serves: a follower passes commands on, and refuses only {@code Reading.LEADER} and {@code Reading.LEASE}.
 * The client prefers the leader, which saves a hop. Where each member advertises the {@code host:port} of its own port,
 * answers name the leader's, and the client learns addresses that it was not given. Otherwise it tries its addresses in
 * turn.
 *
 * <p>While requests wait at a port, the client calls the roll there four times in an election timeout: one short
 * exchange tells the port which requests are still wanted, and the client which are under way. The client repeats none
 * of those while the member is in touch with a leader, for up to 100 election timeouts or 30 s. So a slow query runs
 * once. Since a state machine may hang, one more member is asked after three quarters of the caller's time, or after 20
 * election timeouts for commands. After one election timeout without such word the client asks the next member as well,
 * and takes the first answer. It keeps trying for as long as it is open.
 *
 * <p>A copy of a request joins its original while that is under way at the same port. The port drops the work that has
 * not begun when its caller cancels, times out or has another member's answer, and when the client has been silent for
 * four election timeouts. A command that is in the log already is applied all the same.
 *
 * <p>Ports of versions without roll calls run every copy. While such a port answers, it gets a request again after 4, 8
 * and then 16 election timeouts. Clients of those versions repeat after each election timeout, so a port drops their
 * queries that have waited as long, provided that another of them has run meanwhile.
 *
 * <p>The client pins the first cluster id that it hears, so that retries never reach a state that has lost commands. A
 * restored group has a new id and refuses that client: open a new one. While one of the ports is silent, the old
 * client's streams take up to about 100 election timeouts to end. A group that is founded anew under its old name has
 * its old id, so give it another name, or restart its clients.
 *
 * <h2>Keys</h2>
 * {@code ClientKey.generate()} makes a key, and {@code ClientKeys} lists those of a port. A prefix in that list is
 * plain text. One that has a {@code ,} or {@code *}, or is the name of a right, is refused as a likely slip.
 *
 * <h2>Backups</h2>
 * A member sends up to four backups at once, and closes one whose client has been silent for a minute.
 *
 * <h2>Bounds on what is under way</h2>
 * Ports and clients bound their work:
 * <table class="striped">
 * <caption>Bounds of ports and clients</caption>
 * <tr><th>what <th>limit <th>beyond it
 * <tr><td>a batch of the feed <td>1 MiB of log, or one longer command; less while more than four consumers wait <td>the
 * next batch has the rest
 * <tr><td>requests under way at a client <td>65,536 <td>refused; streams go on
 * <tr><td>requests under way at a port <td>32 MiB, and 1 MiB each for {@code admin} and {@code backup} <td>refused as
 * overload
 * <tr><td>the wait of a query, as the port expects it from its recent pace <td>half of the query's time left <td>the
 * same
 * <tr><td>requests for the feed at a port <td>1,024 <td>the same
 * <tr><td>queries under way at a port <td>a quarter of {@code maxPending}, up to 4,096 <td>the same
 * <tr><td>commands under way at a port <td>half of {@code maxPending} <td>the same
 * <tr><td>what a client sends to a port in one round trip <td>about 440 KiB <td>it waits
 * </table>
 *
 * <p>After a refusal for overload the client pauses, and then asks the next member. The pause is 50 ms and a random
 * part, whose bound doubles from a quarter of an election timeout to two. A call fails as soon as a pause would outlast
 * its time, with a line that says {@code it is overloaded}.
 */
package io.balsa.client;
