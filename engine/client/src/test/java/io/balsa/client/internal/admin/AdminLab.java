package io.balsa.client.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.SimAdmins;

/** Runs three simulated members at the newest level, with their ports. */
final class AdminLab implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(20);

    final SimLab<Long> lab;
    final SimAdmins admins;

    AdminLab(long seed) {
        final SimLab.Options options = SimLab.Options.of(3).withNoOpPerTerm(true).withLimitMs(600_000);
        lab = new SimLab<>(options, seed, server -> new Registers(), false);
        admins = new SimAdmins(lab, options.electionTimeout().toNanos());
        while (leading().filter(status -> status.members().membership().level() == Levels.newest()).isEmpty()) {
            lab.sleep(100);
        }
        lab.sleep(500);
    }

    static WantedChange lease(long millis) {
        return new WantedChange.OfLease(Duration.ofMillis(millis));
    }

    /** Returns the connected leader of the highest term. */
    private Optional<RaftStatus> leading() {
        return IntStream.range(0, lab.size()).filter(lab::isConnected).mapToObj(lab::status).flatMap(Optional::stream)
            .filter(status -> status.role() == Role.LEADER).max(Comparator.comparingLong(RaftStatus::term));
    }

    /** Waits for a connected leader. */
    RaftStatus leader() {
        while (leading().isEmpty()) {
            lab.sleep(10);
        }
        return leading().orElseThrow();
    }

    Membership.Entry members() {
        return leader().members();
    }

    /** Returns the highest index that some member knows to be committed. */
    long committed() {
        return IntStream.range(0, lab.size()).mapToObj(lab::status).flatMap(Optional::stream)
            .mapToLong(RaftStatus::commitIndex).max().orElse(0);
    }

    /** Has the leader commit a command, and returns its index. */
    long commit() {
        final long index = lab.start(leader().nodeId(), new byte[] {1}).index();
        while (committed() < index) {
            lab.sleep(1);
        }
        return index;
    }

    /** Restores a machine from the backup, checks its hash, and returns the backup's index. */
    static long fetch(OpenSnapshot backup) {
        try (backup) {
            final Registers restored = new Registers();
            restored.restore(backup.state());
            assertEquals(backup.snapshot().stateHash(), restored.stateHash());
            return backup.snapshot().index();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
