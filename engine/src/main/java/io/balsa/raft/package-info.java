/**
 * Runs one member of a Raft group inside a service.
 *
 * <p>Begin at {@link io.balsa.raft.RaftNode}, with {@code submit}, {@code stream} and {@code read}. {@code look}
 * chooses how new the state must be, and {@code offer} writes without allocation.
 *
 * <p>A {@code RaftNode} runs on its own threads or its host's, and takes calls from any thread.
 * {@link io.balsa.raft.RaftAgent} is the same member without threads or a clock. {@link io.balsa.raft.RaftConfig}
 * configures both, and {@link io.balsa.raft.ExactlyOnce} adds client sessions to a state machine. The other types here
 * are what calls take and return.
 *
 * <p>{@link io.balsa.raft.spi} has the interfaces to implement: state machine, storage and transport. The rules of Raft
 * lie in {@code io.balsa.raft.core}, of which only {@link io.balsa.raft.core.Role} is API. The rest of that package,
 * and all below {@code io.balsa.raft.internal} and {@code io.balsa.raft.shared}, may change with any version.
 *
 * <p>docs/api.md has the guarantees, limits and settings of the calls, and docs/feed.md those of the feed. The rest of
 * this page has the exact rules behind three of them.
 *
 * <h2>Which session expires</h2>
 * All members expire the same session at the same entry. Beyond the limit of replies, it is the one that holds the
 * most. Once the group has had a stream, it is the least recently used one among those with at least half the average
 * of replies; a session with over 1,024 replies and over a sixteenth of the limit still goes first. The length of
 * replies makes no session expire.
 *
 * <h2>The window of a stream</h2>
 * A stream's window holds the commands that it completes in 200 ms. On a long round trip that time grows to one and a
 * half trips, up to 750 ms and a third of the timeout. After late answers a caller stops waiting early, while a command
 * could still be completed in time. A stream sends four commands before it has seen the size of a reply. {@code stop}
 * waits four election timeouts at most for a stream's session to close.
 *
 * <h2>Leases and clocks</h2>
 * The leader drops its lease when its wall clock and its monotonic clock drift apart by a tenth of the lease. That
 * helps after a suspension only if the wall clock is corrected before the process runs again. A {@code RaftAgent} has
 * no wall clock; if its {@code doWork} is given the same time again, reads by lease take a round.
 *
 * <p>The lease and the priorities are components of the records {@code Membership} and {@code Member}. Both may gain
 * components, so copy them with their {@code with} methods.
 */
package io.balsa.raft;
