package io.balsa.cli.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.cli.remote.VersionReport.Member;
import io.balsa.client.AdminException;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import org.junit.jupiter.api.Test;

/** Checks what {@code group version} advises while a release is under way. */
final class VersionReportTest {
    private static final Member READY = new Member(0, true, 1, 3, 2);

    @Test
    void aPendingRaiseAndAMemberThatLacksItsSnapshotAreNamed() {
        assertEquals(List.of("version 2", "node 0 knows versions 1 to 3, has stored version 2",
            "node 1 knows versions 0 to 3, has stored version 1",
            "a raise to version 3 is pending: keep the new release on all members, and repeat 'group version 3'",
            "all members have stored version 1: a release may declare oldestVersion 1, and delete the older rules",
            "oldestVersion 2 must wait until that version is stored at node 1"),
            new VersionReport(2, 3, 1, List.of(READY, new Member(1, true, 0, 3, 1))).lines());
    }

    @Test
    void nothingIsOfferedWhileAMemberIsUnknownOrSilent() {
        assertEquals(List.of("node 1 does not answer", "node 2: the leader does not know its versions",
            "oldestVersion 2 must wait until that version is stored at node 1, 2"),
            new VersionReport(2, 2, null,
                List.of(READY, new Member(1, false, null, null, null), new Member(2, true, null, null, null)))
                .lines().stream().skip(2).toList());
        assertEquals(List.of("version 0", "node 1 knows versions 0 to 1, has stored version 0, does not answer"),
            new VersionReport(0, 0, 0, List.of(new Member(1, false, 0, 1, 0))).lines());
    }

    @Test
    void aMemberThatWasRolledBackIsNamed() {
        assertTrue(new VersionReport(2, 2, 1, List.of(READY, new Member(1, true, 0, 1, 1))).lines()
            .contains("node 1 cannot follow the group: start a release there that knows version 2"));
    }

    @Test
    void anUnknownOutcomeIsNoRefusal() {
        final AdminException unknown = assertThrows(AdminException.class,
            () -> GroupVersionCommand.requireRaised(new ChangeOutcome.Unknown(Outcome.Cause.TIMEOUT), 1));
        assertFalse(unknown.isRefusal());
        assertTrue(unknown.getMessage().endsWith("keep the new release on all members, and repeat the command"));
    }
}
