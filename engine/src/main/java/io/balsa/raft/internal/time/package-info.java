/** Gives a logged span of time its meaning, for the members and for consumers of the feed alike. */
package io.balsa.raft.internal.time;
