package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.balsa.raft.internal.peer.Attendance;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What leader 1 of three has for its log when followers fall silent. */
class AttendanceTest {
    private final AgentGroup group = new AgentGroup(3, 1024, 64, 64 << 10, id -> new Ledger(0));

    @BeforeEach
    void elect() {
        group.elect(1);
        group.runsFor(1_000);
        group.network.port(1).locate(3, "third:7000");
    }

    private List<String> lines(int id) {
        return Stream.generate(() -> group.parts(id).attendance.nextNotice(Long.MAX_VALUE)).takeWhile(Objects::nonNull)
            .map(Attendance.Notice::describe).toList();
    }

    @Test
    void eachLossAndEachReturnIsToldOnce() {
        for (int outage = 0; outage < 2; outage++) {
            group.network.cut(1, 3);
            group.runsFor(3_000);
            assertLinesMatch(List.of("node 3 at third:7000 has not answered for 6.. ms.*"), lines(1));
            group.network.heal();
            group.runsFor(1_000);
            assertLinesMatch(List.of("node 3 at third:7000 answers again after 3... ms"), lines(1));
        }
        assertEquals(List.of(), lines(2), "followers are silent among each other");
    }

    @Test
    void aNoticeWaitsUntilItsTimeIsAskedFor() {
        group.network.cut(1, 3);
        group.runsFor(1_000);
        final Attendance attendance = group.parts(1).attendance;
        final long lostNs = attendance.nextNotice(Long.MAX_VALUE).madeNs();
        group.network.heal();
        group.runsFor(1_000);
        assertNull(attendance.nextNotice(lostNs));
        assertLinesMatch(List.of("node 3 at third:7000 answers again after .*"), lines(1));
    }

    @Test
    void aLeaderSaysThatItHasLostItsMajority() {
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        group.runsFor(3_000);
        assertEquals(List.of("no majority has answered within 300 ms (silent: node 2, node 3 at third:7000). This"
            + " leader steps down. Check the other members and the network to them"), lines(1));
    }
}
