/**
 * Gives a logged span of time its meaning, for the members and for consumers of the feed alike.
 *
 * <p>Wall clocks measure no lifetime, except across a {@linkplain io.balsa.raft.shared.CountsGaps gap}, which the
 * leader logs as elapsed time; docs/design.md says why.
 * <ul>
 * <li>The <b>time</b> grows by what the leader's monotonic clock has counted since the last entry. A new leader counts
 * from the moment at which it applied that entry, so no span is counted twice. The clock is read after a command has
 * arrived. The time never falls, and leaps forward, to what the clocks of a majority have reached, only while no timer
 * runs.
 * <li>The <b>date</b> runs along with it, within two bounds in the entry: what the wall clocks of a majority have
 * reached, and what they have not passed. The true date lies between them while most clocks are right.
 * </ul>
 *
 * <p>Below {@linkplain io.balsa.raft.spi.Levels level} 4, and for a machine that does not ask for this by
 * {@code countsLifetimes}, there is one time: the first of those bounds. The leader chooses the form of the entry, and
 * members go by the form alone.
 */
package io.balsa.raft.internal.time;
