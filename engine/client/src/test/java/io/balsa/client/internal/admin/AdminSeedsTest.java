package io.balsa.client.internal.admin;

import static io.balsa.client.internal.admin.AdminLab.lease;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.balsa.client.AdminException;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.LabGroup;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.internal.SimAdmins;
import org.junit.jupiter.api.Test;

/**
 * Two administrators work under crashes, partitions and lost, late and repeated messages. Each of their changes sets
 * another length of the lease, so the committed memberships show which change was made when. More seeds:
 * {@code -Dadmin.seeds=10000}.
 */
class AdminSeedsTest {
    private static final int CALLS = 25;

    @Test
    void changesAreMadeOnceAtMostAndNeverLateAndBackupsAreComplete() {
        for (long seed = 1; seed <= Long.getLong("admin.seeds", 8); seed++) {
            try (AdminLab group = new AdminLab(seed)) {
                assertDoesNotThrow(new Run(group)::play, "seed " + seed);
            }
        }
    }

    private static final class Run {
        private final AdminLab group;
        private final SimLab<Long> lab;
        /** The lease of each committed membership that was seen, by its index. */
        private final NavigableMap<Long, Long> leases = new TreeMap<>();
        private final Set<Long> refused = new HashSet<>();
        private final List<Long> returned = new ArrayList<>();
        /** For a change whose call has returned: the entry of a later change that is done. */
        private final Map<Long, Long> overtakenAt = new HashMap<>();
        private long lastLease;
        private int working = 2;

        Run(AdminLab group) {
            this.group = group;
            lab = group.lab;
        }

        void play() {
            watch();
            final List<LabGroup.Fork> admins = IntStream.range(0, working)
                .mapToObj(first -> lab.fork("admin " + first, () -> work(group.admins.connect(first)))).toList();
            while (working > 0) {
                disturb(lab.random().nextInt(3));
            }
            admins.forEach(LabGroup.Fork::join);
            group.admins.heal();
            lab.sleep(3_000); // for the late requests
            assertInstanceOf(ChangeOutcome.Done.class, group.admins.connect(0).calls.change(lease(0), AdminLab.LONG));
            check();
        }

        private void watch() {
            for (int server = 0; server < lab.size(); server++) {
                lab.status(server).filter(status -> status.members().index() <= status.commitIndex())
                    .map(RaftStatus::members)
                    .ifPresent(entry -> leases.put(entry.index(), entry.membership().lease().toMillis()));
            }
            lab.after(5_000_000, this::watch);
        }

        private void disturb(int server) {
            switch (lab.random().nextInt(3)) {
                case 0 -> lab.restart(server);
                case 1 -> lab.disconnect(server);
                default -> lab.start(server, new byte[] {(byte) lab.random().nextInt()});
            }
            lab.sleep(lab.random().nextInt(1_000));
            lab.connect(server);
            lab.sleep(lab.random().nextInt(500));
        }

        private void work(SimAdmins.Client client) {
            for (int call = 0; call < CALLS; call++) {
                final Duration timeout = Duration.ofMillis(1L << lab.random().nextInt(1, 14));
                try {
                    switch (lab.random().nextInt(5)) {
                        case 0 -> client.calls.handOver(OptionalInt.empty(), timeout);
                        case 1 -> backUp(client, timeout);
                        default -> change(client, ++lastLease, timeout);
                    }
                } catch (RaftException unanswered) {
                    // these calls promise nothing then
                }
                lab.sleep(lab.random().nextInt(300));
            }
            working--;
        }

        private void backUp(SimAdmins.Client client, Duration timeout) {
            final long committed = group.committed();
            assertTrue(AdminLab.fetch(client.calls.backup(Optional.empty(), timeout)) >= committed);
        }

        private void change(SimAdmins.Client client, long lease, Duration timeout) {
            final List<Long> earlier = List.copyOf(returned);
            try {
                final ChangeOutcome outcome = client.calls.change(lease(lease), timeout);
                if (outcome instanceof ChangeOutcome.Done done) {
                    assertEquals(lease, done.members().lease().toMillis());
                    leases.put(done.index(), lease);
                    earlier.forEach(other -> overtakenAt.merge(other, done.index(), Math::min));
                } else if (outcome instanceof ChangeOutcome.Refused) {
                    refused.add(lease);
                }
            } catch (AdminException nothingChanged) {
                refused.add(lease);
            }
            returned.add(lease);
        }

        private void check() {
            final Set<Long> made = new HashSet<>();
            long before = 0;
            for (final Map.Entry<Long, Long> entry : leases.entrySet()) {
                final long lease = entry.getValue();
                if (lease != before && lease != 0) {
                    assertTrue(made.add(lease), "lease " + lease + " was set twice");
                    assertFalse(refused.contains(lease), "lease " + lease + " was refused, and set");
                    assertTrue(entry.getKey() < overtakenAt.getOrDefault(lease, Long.MAX_VALUE),
                        "lease " + lease + " undid a later change");
                }
                before = lease;
            }
            assertFalse(made.isEmpty(), "no change was made");
        }
    }
}
