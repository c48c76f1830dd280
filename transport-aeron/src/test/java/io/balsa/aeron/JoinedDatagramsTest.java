package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.balsa.aeron.internal.driver.JoiningCard;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a member's datagrams through a {@link JoiningCard} and the real kernel. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
@DisabledIfSystemProperty(named = "os.version", matches = "([34]|5\\.[0-3])\\..*")
class JoinedDatagramsTest {
    private final List<byte[]> gathered = new ArrayList<>();
    private final Random random = new Random(0);
    @TempDir
    private Path directory;

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void everyFrameArrivesIntactAndInOrderOverABadPath(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            pair.relay.delivery = (socket, datagrams, to) -> {
                gathered.addAll(datagrams);
                if (random.nextInt(6) == 0) {
                    final List<byte[]> arriving = JoiningCard.disturb(gathered, random);
                    if (isSealed && !arriving.isEmpty() && random.nextInt(8) == 0) {
                        final byte[] damaged = arriving.get(random.nextInt(arriving.size()));
                        damaged[random.nextInt(damaged.length)]++;
                    }
                    JoiningCard.send(socket, arriving, to);
                    gathered.clear();
                }
            };
            for (int seed = 0; seed < Integer.getInteger("seeds", 100); seed++) {
                play(pair, seed);
            }
            assertEquals(0, pair.nodes.getLast().counters().errors());
        }
    }

    private void play(RelayedPair pair, int seed) {
        random.setSeed(seed);
        pair.relay.recorded.clear();
        pair.transfer(1, Transport.CONTROL, new byte[8]); // gives member 0 a report to carry
        final List<byte[]> frames = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            frames.add(new byte[random.nextInt(1, random.nextInt(4) == 0 ? 6000 : 64)]);
            random.nextBytes(frames.getLast());
            pair.offer(0, seed % 2 == 0 ? Transport.CONTROL : Transport.APPEND, frames.getLast());
            if (random.nextBoolean()) {
                pair.nodes.getFirst().sendOffered();
            }
        }
        frames.forEach(frame -> assertArrayEquals(frame, pair.next(), "seed " + seed));
    }

    /** Without the option, each of these frames would take a cycle of its own. */
    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void oneCycleTakesARunOfShortDatagrams(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            pair.relay.delivery = JoiningCard::send;
            pair.transfer(0, Transport.CONTROL, new byte[8]);
            for (int i = 0; i < 20; i++) {
                pair.turn();
            }
            for (int i = 0; i < 3; i++) {
                pair.offer(0, Transport.CONTROL, new byte[8]);
                assertTrue(pair.nodes.getFirst().sendOffered() > 0);
            }
            Group.turnUntil("a frame arrives", () -> !pair.received.isEmpty(), pair::turn);
            assertEquals(3, pair.received.size());
        }
    }
}
