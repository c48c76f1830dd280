/**
 * Runs one member of a Raft group inside a service.
 *
 * <p>Begin at {@link io.balsa.raft.RaftNode}, with {@code submit}, {@code stream} and {@code read}. {@code look}
 * chooses how new the state must be, and {@code offer} writes without allocation.
 *
 * <p>A {@code RaftNode} owns the threads and takes calls from all others. {@link io.balsa.raft.RaftAgent}
 * is the same member without threads or a clock. {@link io.balsa.raft.RaftConfig} configures both, and
 * {@link io.balsa.raft.ExactlyOnce} adds client sessions to a state machine. The other types here are what calls take
 * and return.
 *
 * <p>{@link io.balsa.raft.spi} has the ports: state machine, storage and transport. The rules of Raft lie in
 * {@code io.balsa.raft.core}, of which programs need only {@link io.balsa.raft.core.Role}. The runtime lies in
 * {@code io.balsa.raft.internal} and below, and may change with any version.
 *
 * <h2>Sessions</h2>
 * Each member sends its {@code SessionLimits} when it opens a session, and the newest ones hold for the whole group. A
 * member whose own session expires opens another. With the default limits:
 * <table class="striped">
 * <caption>Expiry of sessions</caption>
 * <tr><th>the group exceeds <th>the session that expires, at the same entry on all members
 * <tr><td>16,384 sessions <td>the least recently used one
 * <tr><td>262,144 stored replies <td>the one that holds the most replies
 * <tr><td>the same, once the group has had a stream <td>the least recently used one among those with at least half the
 * average of replies, so that abandoned streams go before busy ones. A session with over 1,024 replies and over a
 * sixteenth of the limit still goes first
 * </table>
 *
 * <p>The length of replies makes no session expire. Each member keeps as many of their bytes as its own
 * {@link io.balsa.raft.SessionLimits#replyBytes} allow, and answers a repetition of the others with {@code REPLY_GONE}.
 *
 * <h2>Streams</h2>
 * A {@code CommandStream} goes on after a command that is rejected as {@code TOO_LARGE}, {@code OVERLOADED} or
 * {@code INTERRUPTED}. It has ended, or is closed, after {@code STOPPED}, {@code NOT_UPGRADED} or
 * {@code SESSION_EXPIRED}; a command that is {@code Unknown} then was applied once or never, and only the state can
 * tell.
 * <ul>
 * <li>{@code submitAsync} answers {@code OVERLOADED} if it gets no room in time. A stream has room for the commands
 * that it completes in 200 ms. On a long round trip that time grows to one and a half trips, up to 750 ms and a third
 * of the timeout. After late answers a caller stops waiting early, while a command could still be completed in time.
 * The room is at most a sixteenth of the replies that the {@code SessionLimits} allow.
 * <li>A stream sends four commands before it has seen a reply, and then as many as have replies of 4 MiB together,
 * judged by the latest ones. Where replies grow all at once, a client can lose some of those under way.
 * <li>A stream closes its session when it ends, and when all its commands have been answered for a second. Below level
 * 8 an idle stream keeps its session, and repeats its last command without effect to learn whether the session lives.
 * So {@code SESSION_EXPIRED} ends a stream only while it has commands under way, or within that second.
 * <li>To take the replies in order, join the futures in order.
 * <li>{@code node.stop} waits for a closed stream to end, and four election timeouts at most for its session to close.
 * A stream also ends when its member stops or is removed.
 * <li>Keep one stream for many commands. Each has a session, costs a little in every cycle until it is closed, and may
 * hold its 16 MiB twice. Streams do not count for {@code maxPending} and {@code proposalBytes}.
 * <li>Streams need level 5. Below it a stream ends with {@code NOT_UPGRADED}, once a read has confirmed the level. At
 * level 1, where a new group may be about to rise, that takes ten election timeouts with a leader.
 * </ul>
 *
 * <h2>Reads</h2>
 * Without an answer in time, {@code read} throws and names the cause: no leader, a snapshot that is still arriving or
 * being restored, or entries still to apply. A removed member refuses reads and commands at once.
 *
 * <p>After a clean stop, a restarted member's {@code STALE} read waits until the member has applied all that it knew to
 * be committed. After a crash, and until it hears a leader, the member shows its newest snapshot. With forced writes it
 * shows the state of its last clean stop, if that is newer.
 *
 * <h2>Leases</h2>
 * A member that hears its leader, or has just started, promises to elect no other leader for the length of the lease.
 * The leader reads alone for nine tenths of that time after each heartbeat that a majority has answered. Without a
 * valid lease, as during a hand-over or a change of members, {@code LEASE} acts as {@code LEADER}. Commands and other
 * readings never rely on the lease. {@code metrics().leases()} counts the reads by lease, those that took a round, and
 * the leases dropped for their clocks.
 *
 * <p>The length is at most the election timeout, and zero ends the lease. Nine tenths of it should exceed the heartbeat
 * interval plus a round trip. A group of one waits that long after each start before it leads. The length is checked
 * only when it is set, so shorten the lease before you shorten the election timeout, or each election waits for the
 * stored length.
 *
 * <p><b>A lease assumes that the members' monotonic clocks agree in rate within 10 %.</b> A time daemon changes that
 * rate while it slews, chrony by up to 8.3 % on each host, so limit it: {@code maxslewrate 1000}.
 * <table class="striped">
 * <caption>Reads by lease under faults</caption>
 * <tr><th>event <th>reads by {@code LEASE}
 * <tr><td>a collector's pause, {@code SIGSTOP}, a partition, a restart, a wall clock that is set <td>linearizable
 * <tr><td>the leader's machine is suspended or migrated, and its monotonic clock stands still <td><b>can be stale</b>
 * for the rest of the lease
 * <tr><td>a follower's monotonic clock jumps ahead, as after a migration <td><b>can be stale</b> for the rest of the
 * lease
 * <tr><td>the owner of a {@code RaftAgent} gives {@code doWork} the same time again <td>linearizable; they take a round
 * <tr><td>that owner passes a new time that it read before the previous {@code doWork} ended, as from a cached clock
 * <td><b>can be stale</b> after a pause. Read the clock anew for each call, as {@code RaftNode} does
 * </table>
 *
 * <p>The leader drops its lease when its wall clock and its monotonic clock part by a tenth of the length. That helps
 * after a suspension only if the wall clock is corrected before the process runs again; a {@code RaftAgent} has no wall
 * clock. Where machines may be suspended or migrated and a stale read does harm, read with {@code LEADER}.
 *
 * <h2>The feed</h2>
 * After {@code enableFeed} the group records which entries were repetitions or came out of turn, and the feed leaves
 * them out.
 * <ul>
 * <li>A member that is cut off answers {@code feed} with an empty batch.
 * <li>In a quiet group with a {@code Timed} machine, also store {@code next()} of batches without commands, or the log
 * may move past the stored position.
 * <li>The feed lacks the calls of {@code onLevel}, so a copy of a machine whose rules depend on the level can differ.
 * </ul>
 *
 * <p>The feed never skips. Where a member cannot go on from the position, it answers {@code Gone}:
 * <table class="striped">
 * <caption>Causes of a gap in the feed</caption>
 * <tr><th>cause <th>prevention
 * <tr><td>its log begins later <td>raise {@code keepLogBytes} (64 MiB before the newest snapshot); another member may
 * reach further back
 * <tr><td>the next command is older than {@code enableFeed}, or than the last 4,096 runs of entries without effect
 * <td>enable the feed early, and keep up. Below level 8, closing a stream or resuming an idle one may add a run
 * <tr><td>the position is of another cluster or history, as after a restore or an unsafe recovery <td>none
 * </table>
 *
 * <h2>Stopping and changing members</h2>
 * Commands that are still unanswered when the timeout of {@code stop} is over end as {@code Unknown}, as when no
 * majority runs. {@code stop} treats changes of members likewise, but leaves a newcomer that still catches up to the
 * next leader. After a change is {@code Done}, a follower's own {@code status()} may show it a moment later.
 *
 * <h2>Priorities</h2>
 * <ul>
 * <li>Elections ignore priorities, so the group elects as fast while its favourite is down.
 * <li>A leader hands over to the highest voter above itself that has been <i>ready</i> for ten election timeouts. A
 * ready voter keeps pace with the log, applies each commit within an election timeout, has a working disk, and is not
 * stopping.
 * <li>Each attempt doubles this leader's wait for that voter, up to five minutes, until it has seen the voter lead for
 * ten timeouts. A restart resets the waits. After a {@code handOver} to a lower priority, the lead returns once that
 * wait is over.
 * <li>If the lead moves while a newcomer catches up, the change's caller gets {@code Unknown}, and the next leader
 * finishes it.
 * <li>A newcomer has priority 0, also where it replaces a member. A restored group has neither priorities nor a lease.
 * </ul>
 *
 * <p>Any member takes {@code setPriorities} and {@code setLease}, and answers with a {@code ChangeOutcome}.
 * {@code status().members()} shows both as components of the records {@code Membership} and {@code Member}. A record
 * pattern must name these components, and the constructors without them set zero, so copy the records with their
 * {@code with} methods.
 *
 * <h2>Adding sessions to a group</h2>
 * While a member is known to lack {@code ExactlyOnce}, submissions end as {@code NOT_UPGRADED}. A member that later
 * starts without it stops.
 *
 * <h2>Threads</h2>
 * A member's threads and log lines begin with {@code node.name()}, which is the name given to {@code cluster} and the
 * id: {@code orders-0-loop}, {@code orders-0: is leader in term 3}. The exceptions are the threads
 * {@code balsa-lookup-HOST} and the monitor's {@code balsa-http}, and three warnings about a typed machine's stored
 * form, which name its class.
 *
 * <p>Any thread may call a node, also a virtual one under {@code synchronized}. Futures, such as those of
 * {@code submitAsync}, complete on platform threads of the node. A chained action may block, but once a thread is busy
 * for each processor, each such action can delay other futures by 1 to 10 ms, until the node adds a thread. Where many
 * block at once, pass {@code Executors.newVirtualThreadPerTaskExecutor()} to {@code thenAcceptAsync}.
 */
package io.balsa.raft;
