/**
 * Takes what callers ask for, and answers them: commands ({@code Proposals}), reads ({@code Reads}), changes of members
 * ({@code Changes}) and transfers of leadership ({@code HandOvers}).
 *
 * <p>Commands and reads reach the loop through a ring and slots in place of a {@code Mailbox}, so they allocate
 * nothing.
 */
package io.balsa.raft.internal.call;
