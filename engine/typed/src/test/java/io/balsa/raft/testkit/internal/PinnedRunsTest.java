package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.Simulation;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins runs of a typed machine without a hash, as a user's tests play them. A new message or flag would move a user's
 * seed off the case that it was kept for. Replace a fingerprint only if the change of the runs is intended.
 */
class PinnedRunsTest {
    private static Ledger<?> ledgerOf(String kind) {
        if (kind.contains("timer")) {
            return new Ledger.WithTimer();
        }
        return kind.contains("upgrade") ? new Ledger.Second() : new Ledger.First();
    }

    private static Simulation<Long> simulationOf(String kind) {
        final Simulation<Long> plain = Simulation.of(() -> TypedNode.stateMachine(ledgerOf(kind)), Ledger::command)
            .withGroupSizes(3).withNewcomers(kind.contains("outsiders") ? 2 : 0);
        final Simulation<Long> served = kind.contains("sessions") ? plain.withSessions(Codec.LONG) : plain;
        return kind.contains("upgrade") ? served.withUpgradeFrom(() -> TypedNode.stateMachine(new Ledger.First()))
            : served;
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @CsvSource(delimiter = '|', textBlock = """
        plain                      | 5  | 4509933164789175348
        sessions                   | 5  | 6134161006927051951
        timer                      | 5  | 3016029473301972694
        upgrade                    | 5  | -4272903415534885692
        outsiders, sessions, timer | 21 | 8997504581083775473
        """)
    void aSeedKeepsItsRun(String kind, long seed, long fingerprint) {
        assertEquals(fingerprint, simulationOf(kind).run(seed).fingerprint());
    }
}
