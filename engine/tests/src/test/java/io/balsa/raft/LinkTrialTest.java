package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.SplittableRandom;
import java.util.stream.LongStream;

import io.balsa.raft.testkit.internal.LinkTrial;
import io.balsa.raft.testkit.internal.SimLink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Groups on narrow and long links; each load of a {@link LinkTrial} checks its time, its bytes and the term.
 * {@code -Dseeds=N} draws that many links, and {@code -Dseed=N} one.
 */
@Tag("slow")
class LinkTrialTest {
    private static final int MB = 1_000_000;
    private static final long MS = 1_000_000;
    private static final SimLink NARROW = SimLink.of(10, 64, 20);

    private static LinkTrial three(SimLink link, int stateBytes) {
        return new LinkTrial(1, 3, link, stateBytes, config -> config.toBuilder().snapshotEveryBytes(4 * MB)
            .keepLogBytes(0).build());
    }

    @ParameterizedTest(name = "{0} Mbit/s, {1} KiB, {2} ms")
    @CsvSource({"10, 64, 20, 200000", "10, 192, 80, 1000000", "100, 128, 2, 1000000"})
    void largeValuesCrossOnce(int megabits, int queue, int roundTripMs, int bytes) {
        three(SimLink.of(megabits, queue, roundTripMs), 0).writeAtLeader(4, bytes, 1);
    }

    @Test
    void forwardedValuesCrossOnce() {
        three(NARROW, 0).writeAtFollower(6, MB, 3);
    }

    @Test
    void aSubmissionWaitsForAStalledLink() {
        final LinkTrial trial = three(NARROW, 0);
        trial.stallFollowersLink(1_000 * MS);
        trial.writeAtFollower(1, 100_000, 1);
    }

    @Test
    void entriesFillALongFastPath() {
        new LinkTrial(1, 2, SimLink.of(1_000, 256, 80), 0, config -> config.toBuilder().proposalBytes(64 << 20).build())
            .writeAtLeader(40, MB, 40);
    }

    @Test
    void aSilentFollowerIsSentNothingTwice() {
        final LinkTrial trial = three(NARROW, 0);
        trial.stallFollowersLink(1_000 * MS);
        trial.writeAtLeader(20, 50_000, 20);
    }

    @Test
    void aFollowerWhoseLogIsBusyIsSentNothingTwice() {
        final LinkTrial trial = three(SimLink.of(1_000, 256, 20), 0);
        trial.stallFollowersDisk(0, 200 * MS);
        trial.writeAtLeader(70, 50_000, 70);
    }

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms")
    @CsvSource({"10, 80, 2", "100, 20, 8", "1000, 80, 64"})
    void aSnapshotCrossesOnceAndFillsThePath(int megabits, int roundTripMs, int megabytes) {
        three(SimLink.of(megabits, 64, roundTripMs), megabytes * MB).bringBack(1, 10_000, 0);
    }

    @Test
    void aSnapshotCrossesOnceWhenTheDiskStalls() {
        final LinkTrial trial = three(SimLink.of(100, 256, 20), 12 * MB);
        trial.stallFollowersDisk(500 * MS, 300 * MS);
        trial.bringBack(1, 10_000, 0);
    }

    @Test
    void aMemberComesBackWhileReplicationTakesHalfOfTheLink() {
        three(NARROW, 6 * MB).bringBack(10, 100_000, 0.49);
    }

    @Test
    void theLogIsHeldUntilAMemberHasCaughtUp() {
        three(NARROW, 200_000).bringBack(190, 20_000, 0.49);
    }

    @Test
    void everyDrawnLinkIsFilledWithoutWaste() {
        final Long only = Long.getLong("seed");
        (only == null ? LongStream.rangeClosed(1, Long.getLong("seeds", 6)) : LongStream.of(only))
            .forEach(LinkTrialTest::play);
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        38 | a restarted follower waited an election timeout for its snapshot
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> play(seed), fault);
    }

    private static void play(long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        final SimLink link = SimLink.draw(random, 80 * MS);
        final int bytes = 15_000 << random.nextInt(7);
        final LinkTrial trial = new LinkTrial(seed, 3 + 2 * random.nextInt(2), link, random.nextInt(2 * MB, 8 * MB),
            config -> config.toBuilder().snapshotEveryBytes(0).keepLogBytes(2 * MB).build());
        trial.writeAtLeader(2 * MB / bytes, bytes, 1 << random.nextInt(6));
        trial.writeAtFollower(2 * MB / bytes, bytes, 1 << random.nextInt(6));
        trial.bringBack(random.nextInt(4), bytes, random.nextDouble(0.5));
    }
}
