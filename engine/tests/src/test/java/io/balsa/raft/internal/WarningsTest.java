package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.SplittableRandom;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.Faults;
import io.balsa.raft.testkit.Schedule;
import io.balsa.raft.testkit.SimDisk;
import io.balsa.raft.testkit.SimNetwork;
import org.junit.jupiter.api.Test;

/** Checks how often a trouble is logged. */
class WarningsTest {
    private static final long SECOND_NS = 1_000_000_000;

    /** Keeps the messages of all levels. */
    private static final class Lines implements System.Logger {
        private final List<String> all = new ArrayList<>();

        @Override
        public String getName() {
            return "lines";
        }

        @Override
        public boolean isLoggable(Level level) {
            return true;
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
            all.add(message);
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String format, Object... values) {
            all.add(format);
        }
    }

    private final Lines lines = new Lines();
    private final Wiring<Long> parts = wireAlone();
    private long nowNs;
    private final Warnings warnings = new Warnings(new NodeLog(lines, "node 0"), parts, () -> nowNs);

    @Test
    void aQuorumTroubleIsLoggedOnceEachTimeItArises() {
        runAMinute(true);
        assertEquals(1, lines.all.size());
        final String warning = lines.all.getFirst();
        runAMinute(false);
        assertEquals(List.of(warning), lines.all);
        runAMinute(true);
        assertEquals(List.of(warning, warning), lines.all);
    }

    private void runAMinute(boolean hearsAStranger) {
        for (int second = 0; second < 60; second++) {
            nowNs += SECOND_NS;
            if (hearsAStranger) {
                parts.peers.trouble.onStranger(9, nowNs);
            }
            parts.peers.trouble.poll(false, nowNs);
            warnings.logPending();
        }
    }

    private static Wiring<Long> wireAlone() {
        final Schedule schedule = new Schedule();
        final SplittableRandom random = new SplittableRandom(1);
        final Storage storage =
            new SimDisk(0, 1, 4 << 10, 64 << 10, schedule, random, Faults.none().disk(), SimDisk.Observer.NONE).open();
        final int[] bytes = {1 << 20, 1 << 20, 1 << 20};
        final SimNetwork network =
            new SimNetwork(1, bytes, bytes, schedule, random, Faults.none().network(), SimNetwork.Observer.NONE);
        final RaftConfig config = RaftConfig.builder(0, List.of(0)).maxCommandBytes(64).windowBytes(64 << 10).build();
        return new Wiring<>(config, storage, storage.votes(), network.connect(0),
            (index, term, command, offset, length) -> index, Runnable::run, random, 0, null,
            Resources.ofOwn(Long.MAX_VALUE));
    }
}
