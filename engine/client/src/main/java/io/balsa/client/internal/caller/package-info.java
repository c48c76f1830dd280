/**
 * Sends a client's requests until a port answers. {@code ClientRunner} lends threads to the {@code ClientAgent}, whose
 * queries, streams and sessions all ask through one {@code Requester}. No API: any part may change.
 *
 * <h2>Finding a group</h2>
 * {@code CandidateSearch} begins when a group's own ports refuse it, stay silent or know no leader. A candidate must
 * have the pinned cluster id; before one is pinned, a learned port must have the id of the member that named it. A
 * group's first call and a stream wait briefly for the search, while other calls fail once all own ports have refused.
 * After a successful search, a given port that lacks the group ends no stream.
 *
 * <h2>Delays of a failover</h2>
 * A burst of requests explains a port's silence for 1 ms each, up to about 4 s. A long message explains it for many
 * election timeouts, unless the port says that it lacks a leader.
 */
@NullMarked
package io.balsa.client.internal.caller;

import org.jspecify.annotations.NullMarked;
