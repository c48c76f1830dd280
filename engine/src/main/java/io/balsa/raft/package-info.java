/**
 * Runs one member of a Raft group inside a service.
 *
 * <p>{@link io.balsa.raft.RaftNode} owns the threads and takes calls from all others. {@link io.balsa.raft.RaftAgent}
 * is the same member without threads or a clock. {@link io.balsa.raft.RaftConfig} configures both, and
 * {@link io.balsa.raft.ExactlyOnce} adds client sessions to a state machine. The other types here are what calls take
 * and return.
 *
 * <p>{@link io.balsa.raft.spi} has the ports: state machine, storage and transport. {@link io.balsa.raft.core} has the
 * rules of Raft. The runtime lies in {@code io.balsa.raft.internal} and below, and may change with any version.
 */
package io.balsa.raft;
