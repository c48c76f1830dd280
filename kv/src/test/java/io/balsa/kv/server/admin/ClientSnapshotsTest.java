package io.balsa.kv.server.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

/** Limits how often clients have a snapshot taken. */
class ClientSnapshotsTest {
    private final AtomicLong nowNs = new AtomicLong(Long.MAX_VALUE - 5); // such a clock overflows
    private final ClientSnapshots snapshots = new ClientSnapshots(nowNs::get);

    @Test
    void oneASecondIsTakenForAllClientsTogether() {
        assertTrue(snapshots.awaitTurn(nowNs.get()));
        assertFalse(snapshots.awaitTurn(nowNs.get()));
        nowNs.addAndGet(ClientSnapshots.APART_NS - 1);
        assertFalse(snapshots.awaitTurn(nowNs.get()));
        nowNs.addAndGet(1);
        assertTrue(snapshots.awaitTurn(nowNs.get()));
        assertFalse(snapshots.awaitTurn(nowNs.get()));
    }
}
