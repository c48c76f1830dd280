package io.balsa.kv.server.connection;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.access.Logins;
import io.balsa.kv.server.admin.ClientSnapshots;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.net.WebPages;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.server.pipeline.SessionPool;
import io.balsa.kv.store.KvStateMachine;

/**
 * Holds the services and limits that all connections of a node share.
 *
 * @param sessions          the idle sessions under which this node numbers its clients' writes
 * @param budget            the memory for the requests being served and their replies
 * @param pipelines         the memory for input that is read ahead while a connection is busy
 * @param requestTimeoutNs the time that a batch of requests may take, as a duration
 * @param connections       counts the connections since the start, and so gives each its id
 * @param webPages          reports connections that speak HTTP
 * @param batchBytes        gives the current byte limit of one connection's batch of requests
 */
public record Shared(Replica replica, KvStateMachine machine, Router router, SessionPool sessions, ScanCursors cursors,
                     ClientBudget budget, ClientBudget pipelines, ClientSnapshots snapshots, long requestTimeoutNs,
                     AtomicLong connections, WebPages webPages, IntSupplier batchBytes, Logins access,
                     SizeRefusals sizeRefusals, NodeServices node, CallClock clock) {
}
