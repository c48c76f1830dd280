/**
 * Takes, sends and receives snapshots, and lets the log go behind them.
 *
 * <p>A snapshot travels as the bytes of its file, and each answer names the next byte wanted. That one number
 * acknowledges, requests a resend, and resumes after a restart. The leader keeps the log after the snapshot until the
 * follower has caught up, or the log has grown by twice the snapshot's length plus what it keeps anyway.
 */
package io.balsa.raft.internal.snapshot;
