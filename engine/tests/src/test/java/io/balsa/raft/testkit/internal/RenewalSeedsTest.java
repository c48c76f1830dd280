package io.balsa.raft.testkit.internal;

import java.util.function.Consumer;

import io.balsa.raft.testkit.checks.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that members and learners cost nothing once they have left, in a log that keeps all their entries.
 *
 * <p>It replaces 200 voters without a compaction, with truncated changes, restarts and removed members that return.
 * Each member's transport must end with the peers of a new group:
 *
 * <pre>
 * mvn -pl engine/tests -am verify -Dtest=RenewalSeedsTest -Dseeds=100
 * </pre>
 */
@Tag("slow")
class RenewalSeedsTest {
    private static void play(int ids, Consumer<Renewal> script) throws InterruptedException {
        final boolean isReplay = Long.getLong("seed") != null;
        final int count = isReplay ? 1 : Integer.getInteger("seeds", 1);
        ParallelSeeds.play(Long.getLong("seed", Long.getLong("seeds.first", 1)), count, seed -> {
            final Transcript transcript = new Transcript(isReplay);
            try {
                script.accept(new Renewal(seed, ids, transcript));
            } catch (Violation broken) {
                throw new Violation(broken.getMessage()
                    + "; replay: mvn -q -pl engine/tests -am verify -Dtest=RenewalSeedsTest -Dseed=" + seed, broken);
            } finally {
                if (isReplay) {
                    System.out.println(transcript);
                }
            }
            return seed;
        });
    }

    @Test
    void twoHundredVotersAreReplaced() throws InterruptedException {
        play(250, renewal -> renewal.replaceVoters(200));
    }

    @Test
    void learnersPassFasterThanTheyAreReleased() throws InterruptedException {
        play(150, renewal -> {
            renewal.passLearners(130);
            renewal.requireReleased();
            renewal.replaceVoters(3);
            renewal.interruptReplay();
        });
    }

    @Test
    void aChangeThatIsNotAppendedLeavesNothing() throws InterruptedException {
        play(90, renewal -> {
            renewal.overfill();
            renewal.askInVain();
            renewal.requireReleased();
            renewal.replaceVoters(10); // the later newcomers replay the full group under a leader that it lacks
        });
    }
}
