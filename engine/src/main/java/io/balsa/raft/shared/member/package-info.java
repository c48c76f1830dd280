/**
 * Offers Balsa's other modules what the API leaves out of the runtime. It is no API.
 *
 * <p>{@code NodeAccess} and {@code MemberAccess} have the further calls of a {@code RaftNode} and a {@code RaftAgent}.
 * {@code RaftHost} runs many groups, {@code WarmUp} lets the JIT compile a command's code, and {@code StreamAgent} and
 * {@code FuturePool} serve a remote client. {@code EventSource} and {@code EventWait} join a queue of events to its
 * consumers, local and remote.
 */
package io.balsa.raft.shared.member;
