package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.balsa.monitor.shared.StoreUsage;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import org.junit.jupiter.api.Test;

class EventsTest {
    private static final Instant AT = Instant.EPOCH;

    private final Events events = new Events();

    @Test
    void theStartAndTheEndOfALeadershipAreListedWithoutTheCampaigns() {
        events.onEvent(new RaftEvent.RoleChanged(Role.CANDIDATE, Role.FOLLOWER, 2), AT);
        events.onEvent(new RaftEvent.RoleChanged(Role.LEADER, Role.CANDIDATE, 2), AT);
        events.onEvent(new RaftEvent.LeaderChanged(0, -1, 2, Duration.ofSeconds(1)), AT);
        events.onEvent(new RaftEvent.RoleChanged(Role.FOLLOWER, Role.LEADER, 2), AT);
        events.onEvent(new RaftEvent.LeaderChanged(-1, 0, 2, Duration.ZERO), AT);
        assertEquals(List.of("RELIEF became the leader of term 2", "TROUBLE stepped down as the leader",
            "TROUBLE knows no leader; the last was node 0"), lines());
    }

    @Test
    void aLeaderListsASilentFollowerOnceAndItsReturn() {
        hears(Role.FOLLOWER, false);
        for (final boolean connected : List.of(true, false, false, true, true)) {
            hears(Role.LEADER, connected);
        }
        hears(Role.LEADER, false);
        hears(Role.FOLLOWER, true); // a follower takes every peer that it ever heard for connected
        assertEquals(List.of("TROUBLE gets no answer from node 1", "RELIEF hears node 1 again",
            "TROUBLE gets no answer from node 1"), lines());
    }

    @Test
    void snapshotsDoNotPushAFullStoreOut() {
        for (final boolean full : List.of(false, true, true, false)) {
            events.onStore(new StoreUsage(1, 1, 1, full, 0), AT);
        }
        for (int index = 1; index <= 100; index++) {
            events.onEvent(new RaftEvent.SnapshotTaken(index, 1, 5, Duration.ZERO), AT);
        }
        assertEquals(List.of("TROUBLE the store is full", "RELIEF the store has room again",
            "SNAPSHOT took a snapshot up to entry 100: 5 bytes in 0 ms"), lines());
    }

    private void hears(Role role, boolean connected) {
        events.onPeers(role, List.of(new RaftStatus.Peer(1, 0, 1, true, connected, "")), AT);
    }

    private List<String> lines() {
        return events.notes().stream().map(note -> note.kind() + " " + note.text()).toList();
    }
}
