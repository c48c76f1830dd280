package io.balsa.kv.server.connection;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.access.NodeAccess;
import io.balsa.kv.server.admin.ClientSnapshots;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.net.WebPages;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.server.pipeline.SessionPool;
import io.balsa.kv.store.KvStateMachine;

/** What all connections of a node use. */
public record Shared(Replica replica, KvStateMachine machine, Router router, SessionPool sessions, ScanCursors cursors,
                     ClientBudget budget, ClientBudget pipelines, ClientSnapshots snapshots, long requestDeadlineNs,
                     AtomicLong connections, WebPages webPages, IntSupplier batchBytes, NodeAccess access,
                     NodeServices node, CallClock clock) {
}
