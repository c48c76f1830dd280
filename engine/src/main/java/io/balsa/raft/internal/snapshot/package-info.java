/**
 * Takes, sends and receives snapshots, and lets the log go behind them.
 *
 * <p>A snapshot travels as the bytes of its file, and each answer names the next byte wanted. That one number
 * acknowledges, requests a resend, and resumes after a restart.
 *
 * <h2>Freezes and turns</h2>
 * Members freeze at the same entries. A write that outlasts the next freeze moves only that freeze. A request, a backup
 * or a failed write moves one member's freezes to entries of its own. A transfer then starts anew when that member
 * gains or loses the lead.
 *
 * <p>Members write in the order of their ids: a turn lasts 1.5 times the member's own last write, and all turns begin
 * within the first half of the way to the next freeze. A member that has timed a write cuts its wait short where
 * needed, to keep a whole turn before that freeze. A request, a backup, a full disk and a second attempt wait for no
 * turn. A view ends its wait by {@code canWait}: the store's does so once it keeps a sixteenth of the room that the
 * state has left to grow. The node calls {@code release} on a view that it has written or dropped. A leader that is
 * late writes first and then begins a transfer, since the former leader may have sent a part of that file.
 *
 * <h2>A state on disk</h2>
 * At the start a mark counts as a snapshot that is restored already; it may be ahead of the member's own log, which is
 * then reset. The node forces the mark again first, since after {@code kill -9} it may be in the page cache alone. No
 * checkpoint follows a call that threw, which may have left half a command. A snapshot is written only for a peer that
 * answers, and the log is held from its freeze on: marks would pass it before the file is whole.
 *
 * <p>docs/network.md has the bounds of a transfer.
 */
package io.balsa.raft.internal.snapshot;
