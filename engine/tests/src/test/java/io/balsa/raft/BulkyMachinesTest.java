package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.SimReport;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulator passes a sound machine whatever the lengths of its commands, replies and snapshots. */
class BulkyMachinesTest {
    /** Its plan takes commands of 192 bytes. */
    private static final long TIGHT_SEED = 2;

    static Simulation<String> simulation(int commandBytes, int replyBytes, int stateBytes) {
        return Simulation.<String>of(() -> new Bulky(replyBytes, stateBytes),
            (random, number, maxLength) -> ByteBuffer.allocate(commandBytes).putLong(number).array())
            .withSessions(Codec.of(text -> text.getBytes(StandardCharsets.UTF_8),
                bytes -> new String(bytes, StandardCharsets.UTF_8)));
    }

    @Test
    void aTightPlanIsWidenedAndItsRecordShowsTheSameRun() {
        final Simulation<String> simulation = simulation(240, 0, 0);
        final SimReport report = simulation.run(TIGHT_SEED);
        assertTrue(report.acknowledged() > 20, report::toString);
        assertEquals(Optional.of(report), simulation.record(TIGHT_SEED).report());
    }

    @Test
    void theManualsCallWidensATightPlanToo() throws InterruptedException {
        assertTrue(Seeds.play(simulation(300, 0, 0), TIGHT_SEED, 1, progress -> {}).committed() > 20);
    }

    @Tag("slow")
    @ParameterizedTest(name = "commands of {0} bytes, replies of {1}, a state of {2}")
    @CsvSource({"240, 0, 0", "5000, 0, 0", "270000, 0, 0", "8, 20000, 0", "8, 0, 300000"})
    void eachSeedPassesAndAppliesCommands(int commandBytes, int replyBytes, int stateBytes) {
        final Simulation<String> plain = simulation(commandBytes, replyBytes, stateBytes);
        for (final long seed : new long[] {1, TIGHT_SEED, 5}) {
            final SimReport report = (seed == 1 ? plain.with(Feature.STREAMS, Feature.OVERLOAD) : plain).run(seed);
            assertTrue(report.acknowledged() > 0 && report.committed() > 15, report::toString);
        }
    }

    @Test
    void aCommandThatNoGroupTakesIsNamed() {
        assertEquals("commands: one takes 2097089 bytes in the log, and the group takes at most 2097088; draw shorter"
            + " ones",
            assertThrows(IllegalArgumentException.class, () -> Simulation.<String>of(() -> new Bulky(0, 0),
                (random, number, maxLength) -> new byte[RaftLog.MAX_COMMAND_BYTES + 1]).run(TIGHT_SEED)).getMessage());
    }

    private static final class Bulky implements StateMachine<String> {
        private final String padding;
        private final int stateBytes;
        private long digest = 1;

        Bulky(int replyBytes, int stateBytes) {
            padding = "r".repeat(replyBytes);
            this.stateBytes = stateBytes;
        }

        @Override
        public String apply(long index, long term, DirectBuffer command, int offset, int length) {
            digest = StateHash.of(digest, command.getLong(offset)) | 1;
            return digest + padding;
        }

        @Override
        public long stateHash() {
            return digest;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = digest;
            return Optional.of(out -> {
                new DataOutputStream(out).writeLong(frozen);
                out.write(new byte[stateBytes]);
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            final DataInputStream in = new DataInputStream(state);
            digest = in.readLong();
            in.skipNBytes(stateBytes);
        }
    }
}
