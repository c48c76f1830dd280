/**
 * Keeps what a node knows of itself and its group: the members, events and their listeners, timings, and the comparison
 * of state hashes.
 */
package io.balsa.raft.internal.status;
