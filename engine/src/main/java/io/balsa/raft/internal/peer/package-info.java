/**
 * Encodes and decodes the messages between members, and bounds their flow.
 *
 * <p>{@code Links} holds the known incarnation of each peer. {@code Outbox} encodes all messages, and {@code Window}
 * bounds the entries under way. {@code PartSender} cuts a long entry into parts, and {@code PartAssembly} joins them.
 * {@code FollowerReport} packs and unpacks what a follower's answers say of it. {@code DeferredAppends} buffers entries
 * while a follower's disk stalls, up to a fourteenth of the heap and 16 MiB.
 */
package io.balsa.raft.internal.peer;
