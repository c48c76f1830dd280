/**
 * Serves the requests of clients at a member. {@code Dispatcher} checks each request, and passes it to a handler of its
 * {@code ServedGroup}. No API: any part may change.
 *
 * <p>The groups share 32 MiB for requests in flight. Each may take half of what the others leave free: 12 MiB if they
 * hold 8 MiB. It may also take an equal share, 4 MiB with eight groups, until the total reaches 64 MiB.
 *
 * <p>As many batches of events may wait for the pool as a group may have waiting queries, apart from the room of other
 * queries. Further calls are refused as overload. A group's encoded answers for waiting queries and events may take
 * 8 MiB until the port takes them; beyond that the callers' clients retry.
 *
 * <p>{@code PortWarmUp} reaches no socket, so a member loads some network code only for its first client. On a busy
 * host that can add 100 ms to a failover.
 */
@NullMarked
package io.balsa.client.internal.port;

import org.jspecify.annotations.NullMarked;
