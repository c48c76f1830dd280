package io.balsa.raft;

/**
 * Holds one reading of a client port, for one of its groups. A {@code ClientPort} makes it, and a {@code Monitor} shows
 * it. The first three components are those of the whole port. Counts include each copy of a repeated request.
 *
 * @param clients       the clients that the port has answered lately, and that have not left
 * @param queuedBytes   the bytes of the answers that wait to be sent
 * @param strayRequests the requests that were unreadable, or named a group that the port lacks
 * @param requests      the requests for this group since the port took its member
 * @param requestBytes  the memory of the group's requests that are under way
 * @param overloaded    those that were refused for overload
 * @param forbidden     those whose key lacked the right
 * @param invalid       those that the member cannot serve, such as an unreadable command, a query that is unknown or
 *                      throws, or a position of the feed that is gone
 * @param unavailable   those that were sent on to another member, or whose caller had left
 */
public record PortMetrics(int clients, long queuedBytes, long strayRequests, long requests, long requestBytes,
                          long overloaded, long forbidden, long invalid, long unavailable) {
}
