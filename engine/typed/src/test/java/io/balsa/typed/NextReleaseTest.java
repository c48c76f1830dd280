package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.Commands;
import io.balsa.raft.testkit.RecordedHistory;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePVector;

/** Tests releases of typed machines as docs/testing.md shows, with and without the declarations that they need. */
class NextReleaseTest {
    /** The first kit with histories recorded this from {@link FormerTill}. It must never be replaced. */
    private static final Path FORMAT_1 = Path.of("src/test/resources/recorded-histories/format-1.history");

    private final RecordCodec<Till.Command> codec = RecordCodec.of(Till.Command.class);
    private final Commands commands = (random, number, maxLength) -> codec.encode(anyCommand(random, number));

    @TempDir
    private Path dir;

    private static Till.Command anyCommand(RandomGenerator random, long cents) {
        return random.nextInt(4) == 0 ? new Till.Refund(cents)
            : new Till.Pay(List.of(Till.Means.values()).get(random.nextInt(3)), cents, random.nextInt(8));
    }

    private static final class Rounding extends Till {
        @Override
        long fee(Pay pay) {
            return (pay.cents() + 50) / 100;
        }
    }

    private static final class EarlyRefunds extends Till {
        EarlyRefunds() {
            refunds = TreePVector.empty();
        }
    }

    private static RecordedHistory of(Supplier<? extends TypedMachine<?, ?, ?>> machine) {
        return RecordedHistory.of(() -> TypedNode.stateMachine(machine.get()));
    }

    private static void assertFinds(Path file, Supplier<? extends TypedMachine<?, ?, ?>> machine, String... words) {
        final String message = assertThrows(Violation.class, () -> of(machine).replay(file)).getMessage();
        List.of(words).forEach(part -> assertTrue(message.contains(part), message));
    }

    @Test
    void aReleaseReplaysItsPredecessorAndRecordsItself() throws IOException {
        Files.copy(FORMAT_1, dir.resolve("till-1.history"));
        RecordedHistory history = RecordedHistory.of(() -> TypedNode.stateMachine(new Till()));
        history.replay(dir.resolve("till-1.history"));
        history.recordIfAbsent(dir.resolve("till-2.history"), random -> anyCommand(random, random.nextInt(1000)));
        assertFinds(dir.resolve("till-2.history"), () -> new Till() {
            @Override
            long fee(Pay pay) {
                return pay.cents() / 100;
            }
        }, "under version 1 has another reply");
    }

    @Test
    void aChangedRoundingIsNamedWithItsCommand() {
        assertFinds(FORMAT_1, Rounding::new, "(Pay[means=", "under version 0 has another reply: Receipt.total differs");
    }

    @Test
    void aChangedStateIsNamedWithItsComponent() {
        assertFinds(FORMAT_1, () -> new Till() {
            @Override
            Means means(Pay pay) {
                return pay.cents() >= 900 ? Means.CARD : pay.means();
            }
        }, "cents=9", "leaves another state: Account.last differs", "last=CARD", "last=CASH");
    }

    @Test
    void anAdditionThatIsUsedBeforeItsVersionIsFound() {
        assertFinds(FORMAT_1, EarlyRefunds::new, "the founding at version 0", "State.refunds, which is @Since(1)");
    }

    /** Ignores its commands, so only the names in {@code S} tell its releases apart. */
    private abstract static class Idle<S> implements TypedMachine<Long, Long, S>, Versioned {
        private int oldest;
        private int newest;

        Idle<S> knowing(int first, int last) {
            oldest = first;
            newest = last;
            return this;
        }

        @Override
        public int oldestVersion() {
            return oldest;
        }

        @Override
        public int newestVersion() {
            return newest;
        }

        @Override
        public void onVersion(int from, int to) {
            // It has no state to migrate.
        }

        @Override
        public Long apply(Long command) {
            return command;
        }

        @Override
        public S snapshot() {
            return null;
        }

        @Override
        public void restore(S state) {
            // It has no state.
        }
    }

    private record One(long a, @Since(1) long b) {
    }

    private static final class OneRelease extends Idle<One> {}

    private record Unmarked(long a, @Since(1) long b, long c) {
    }

    private static final class UnmarkedRelease extends Idle<Unmarked> {}

    private record MarkedTooLow(long a, @Since(1) long b, @Since(1) long c) {
    }

    private static final class MarkedTooLowRelease extends Idle<MarkedTooLow> {}

    private record Marked(@JsonProperty("a") long renamed, @Since(1) long b, @Since(2) long c) {
    }

    private static final class MarkedRelease extends Idle<Marked> {}

    private record WithoutMark(long a, long b) {
    }

    private static final class WithoutMarkRelease extends Idle<WithoutMark> {}

    @Test
    void aNewNameNeedsAMarkAboveTheRecordedVersionAndAnOldOneKeepsItsMark() {
        final Path file = dir.resolve("idle.history");
        of(() -> new OneRelease().knowing(0, 1)).recordIfAbsent(file, random -> 1L);
        of(() -> new MarkedRelease().knowing(0, 2)).replay(file);
        of(() -> new WithoutMarkRelease().knowing(1, 1)).replay(file);
        assertFinds(file, () -> new UnmarkedRelease().knowing(0, 2), "the stored name state.c is new", "@Since(2)");
        assertFinds(file, () -> new MarkedTooLowRelease().knowing(0, 2), "the stored name state.c is new");
        assertFinds(file, () -> new WithoutMarkRelease().knowing(0, 1), "state.b came with version 1");
    }

    private record Removed(long a) {
    }

    private static final class RemovedRelease extends Idle<Removed> {}

    private record Retyped(int a, @Since(1) long b) {
    }

    private static final class RetypedRelease extends Idle<Retyped> {}

    @Test
    void anUnusedNameStaysWhileTheFirstVersionIsKnownAndKeepsItsType() {
        final Path file = dir.resolve("idle.history");
        of(() -> new OneRelease().knowing(0, 1)).recordIfAbsent(file, random -> 1L);
        assertFinds(file, () -> new RemovedRelease().knowing(0, 1), "the stored name state.b is gone");
        of(() -> new RemovedRelease().knowing(1, 1)).replay(file);
        assertFinds(file, () -> new RetypedRelease().knowing(0, 1), "the stored name state.a:long is gone");
        assertFinds(file, () -> new RetypedRelease().knowing(1, 1), "the stored name state.a:int is new");
    }

    private record Echo(long number) {
    }

    private record NotedEcho(long number, @Since(1) Optional<String> note) {
    }

    private abstract static class Echoing<R> implements TypedMachine<Long, R, Long> {
        @Override
        public Long snapshot() {
            return 0L;
        }

        @Override
        public void restore(Long state) {
            // It has no state.
        }
    }

    private static final class EchoRelease extends Echoing<Echo> {
        @Override
        public Echo apply(Long number) {
            return new Echo(number);
        }
    }

    private static final class NotedEchoRelease extends Echoing<NotedEcho> implements Versioned {
        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
            // It has no state to migrate.
        }

        @Override
        @SuppressWarnings("NullOptional") // a release may leave a marked component null
        public NotedEcho apply(Long number) {
            return new NotedEcho(number, null);
        }
    }

    @Test
    @Tag("slow")
    void aMarkedOptionalThatAReplyLeavesNullIsNoDifference() {
        final RecordCodec<Long> numbers = RecordCodec.of(Long.class);
        Simulation.of(() -> TypedNode.stateMachine(new NotedEchoRelease()),
            (random, number, maxLength) -> numbers.encode(number)).withGroupSizes(3)
            .withUpgradeFrom(() -> TypedNode.stateMachine(new EchoRelease())).run(1);
    }

    @Since(2)
    private record Late(long x) {
    }

    private record Tree(List<Tree> children, Map<Till.Means, Till.Command[]> byMeans, Optional<Late> late,
                        List<Late> all) {
    }

    private static final class TreeRelease extends Idle<Tree> {}

    @Test
    void namesFollowTheirPathsAndInheritMarks() {
        final StoredValues values =
            StoredValues.of(TypedNode.stateMachine(new TreeRelease().knowing(0, 2))).orElseThrow();
        assertEquals("{command=0, command:Long=0, reply=0, reply:Long=0, state=0, state.all=0, state.all.x=2,"
            + " state.all.x:long=2, state.byMeans=0,"
            + " state.byMeans(key).CARD=0, state.byMeans(key).CASH=0, state.byMeans(key).VOUCHER=1,"
            + " state.byMeans.Pay=0, state.byMeans.Pay.cents=0, state.byMeans.Pay.cents:long=0,"
            + " state.byMeans.Pay.means=0,"
            + " state.byMeans.Pay.means.CARD=0, state.byMeans.Pay.means.CASH=0, state.byMeans.Pay.means.VOUCHER=1,"
            + " state.byMeans.Pay.payer=0, state.byMeans.Pay.payer:int=0, state.byMeans.Refund=1,"
            + " state.byMeans.Refund.cents=1, state.byMeans.Refund.cents:long=1, state.children=0,"
            + " state.late=2, state.late.x=2, state.late.x:long=2}", values.names().toString());
    }

    @Test
    void aCommandOfAnotherTypeIsRefused() {
        assertTrue(assertThrows(IllegalArgumentException.class,
            () -> of(Till::new).recordIfAbsent(dir.resolve("till.history"), random -> "pay")).getMessage()
            .contains("java.lang.String"));
    }

    @Test
    @Tag("slow")
    void aDeclaredReleaseIsRolledOutUnderFaults() throws InterruptedException {
        Simulation<Till.Receipt> upgrade = Simulation.of(() -> TypedNode.stateMachine(new Till()), commands)
            .withUpgradeFrom(() -> TypedNode.stateMachine(new FormerTill()));
        Seeds.playOrReplay(upgrade, 5);
        upgrade.withGroupSizes(3).withSessions(RecordCodec.of(Till.Receipt.class))
            .with(Simulation.Feature.STATE_ON_DISK).run(1);
    }

    @Test
    @Tag("slow")
    void anUndeclaredChangeFailsTheRollout() {
        final Map<String, Supplier<Till>> releases =
            Map.of("not deterministic", Rounding::new, "State.refunds", EarlyRefunds::new);
        releases.forEach((words, release) -> {
            final Simulation<Till.Receipt> upgrade =
                Simulation.of(() -> TypedNode.stateMachine(release.get()), commands).withGroupSizes(3)
                    .withUpgradeFrom(() -> TypedNode.stateMachine(new FormerTill()));
            // A wrong empty state shows only in a seed that it founds, since other members restore the first snapshot.
            final String message =
                assertThrows(Violation.class, () -> LongStream.rangeClosed(1, 20).forEach(upgrade::run)).getMessage();
            assertTrue(message.contains(words), message);
        });
    }
}
