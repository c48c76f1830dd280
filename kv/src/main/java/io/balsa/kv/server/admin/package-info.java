/**
 * Answers requests about the group and this node: members and leader ({@code GroupHandler}), snapshots
 * ({@code SnapshotHandler}), Sentinel's questions and {@code WAIT}. All of it runs on threads that may wait. Internal
 * to the server.
 */
package io.balsa.kv.server.admin;
