package io.balsa.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.balsa.aeron.SealStatus;
import io.balsa.node.GroupMembers;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.Test;

/** Holds the JSON of status and members as scripts and older nodes know it. */
final class NodeStatusTest {
    private static final String MEMBERS = """
        "level":2,"membersIndex":30,"changing":true,"members":[\
        {"id":0,"role":"voter","address":"a:1","store":"012345"},\
        {"id":1,"role":"leaving","address":"b:1","store":""},\
        {"id":2,"role":"joining","address":"c:1","store":""},\
        {"id":3,"role":"learner","address":"d:1","store":""}]""";
    private static final RaftStatus STATUS = new RaftStatus(0, Role.PRE_CANDIDATE, 7, -1, 120, 119, 118, 117, false,
        -2, Durability.MEMORY_QUORUM, Optional.of("use RaftConfig.unsafeRecovery <'now'>"), 4,
        List.of(new RaftStatus.Peer(1, 40, 41, false, true, "b:7400")), 5, 6,
        new RaftStatus.Snapshots(90, 61, 3, 2, true, 500, 2000, Optional.empty()),
        new RaftStatus.StateCheck(100, 0xAB, 80, 1, Optional.empty()), new RaftStatus.SlowApplies(8, 9),
        List.of(new RaftStatus.Stage("queue", 1, 2, 3, 4)), Optional.empty(),
        new Membership.Entry(30, Membership.of(2, List.of(
            new Membership.Member(0, true, false, true, 0x0123_4567_89AB_CDEFL, "a:1", 0),
            new Membership.Member(1, true, false, false, Membership.ANY_STORE, "b:1", 0),
            new Membership.Member(2, false, false, true, Membership.ANY_STORE, "c:1", 0),
            new Membership.Member(3, false, false, false, Membership.ANY_STORE, "d:1", 0)))),
        false);

    @Test
    void theStatusKeepsItsFieldsAndTheirOrder() {
        final NodeStatus status = NodeStatus.of(STATUS, Storage.Standing.VOTE_LOST, SealStatus.NONE,
            new NodeStatus.Store(10L, 11L, 12L, Long.MAX_VALUE), List.of(new Hindrance(1, "has a full disk")));
        final String json = """
            {"id":0,"role":"pre_candidate","term":7,"leader":-1,"firstIndex":61,"lastIndex":120,"durableIndex":119,\
            "commitIndex":118,"appliedIndex":117,"voter":false,"standing":"vote_lost","durability":"memory_quorum",\
            "unforced":1,"quorumTrouble":"use --unsafe-recover <'now'>","clusterId":"fffffffffffffffe","elections":4,\
            "peers":[{"id":1,"matchIndex":40,"nextIndex":41,"streaming":false,"connected":true,"resp":"b:7400"}],\
            "snapshotIndex":90,"snapshotsTaken":3,"snapshotsInstalled":2,"snapshotWriting":true,\
            "snapshotReceived":500,"snapshotReceiving":2000,"snapshotFailure":null,"sessions":10,"keys":11,\
            "stateBytes":12,"stateLimit":9223372036854775807,"framesDropped":5,"sendsRefused":6,\
            "seal":{"key":"none","unsealed":0,"wrongKey":0,"damaged":0,"stale":0,"misdirected":0},\
            "checkIndex":100,"stateHash":"ab","agreedIndex":80,"mismatch":null,"slowApplies":8,"slowestApplyMs":9,\
            "stages":[{"name":"queue","count":1,"p50Ns":2,"p99Ns":3,"maxNs":4}],%s,"removed":false,"failure":null,\
            "hindrances":[{"node":1,"why":"has a full disk"}]}\
            """.formatted(MEMBERS);
        assertEquals(json, Json.write(status));
        assertEquals(status, NodeStatus.parse(json));
    }

    @Test
    void aStalledDiskIsAHindranceAsAFullOneIs() {
        final RaftMetrics metrics = new RaftMetrics(STATUS, 0, 0, OptionalLong.empty(), null, null, Map.of(),
            new RaftMetrics.Disk(true, Durations.NONE, Durations.NONE, Durations.NONE), List.of(),
            RaftMetrics.ClockOffsets.NONE, null, RaftMetrics.Replies.NONE, new RaftMetrics.PendingForce(1, true), 0,
            RaftMetrics.Versions.NONE, Optional.empty());
        assertEquals(List.of(new Hindrance(0, "has a stalled disk"), new Hindrance(0, "has a full disk")),
            Hindrance.ofDisks(metrics));
    }

    @Test
    void theMembersKeepTheirFieldsAndShowOnlyTheBeginningOfAStoreId() {
        final String json = """
            {"leader":-1,"term":7,"clusterId":"fffffffffffffffe","durability":"memory_quorum",%s,\
            "uncommitted":false}""".formatted(MEMBERS);
        assertEquals(json, Json.write(GroupMembers.of(STATUS)));
        assertEquals(GroupMembers.of(STATUS), Json.read(json, GroupMembers.class));
    }

    @Test
    void theStatusOfAnotherVersionIsRead() {
        final NodeStatus status = NodeStatus.parse("""
            {"id":2,"role":"leader","keys":5,"peers":[],"notYetInvented":{"a":1}}""");
        assertTrue(status.leads());
        assertEquals(List.of(), status.members());
        assertEquals(SealStatus.NONE, status.seal());
        assertNull(status.stateLimit());
    }

    @Test
    void aGroupTakesNewcomersFromTheLevelOfMembersOn() {
        final Newcomer newcomer = new Newcomer(4, new TreeMap<>(Map.of(4, "b:1")), OptionalInt.of(1));
        final GroupMembers group = GroupMembers.of(STATUS);
        assertEquals(Optional.empty(), newcomer.refusal(group, "a:7400", "balsa"));
        assertEquals(Map.of(0, "a:1", 2, "c:1", 3, "d:1", 4, "b:1"), newcomer.placesIn(group));
        final GroupMembers old = new GroupMembers(0, 1, "1", Durability.FORCED, 1, 0, false, group.members(), false);
        assertTrue(newcomer.refusal(old, "a:7600", "mr").orElseThrow().contains("start all its founders"));
    }
}
