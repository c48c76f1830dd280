package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.RecordedHistory;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.contract.StateMachineContract;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** Runs a machine of {@link StateMap}s through the contract and the test kit, beside its twin of persistent maps. */
class StoredFrozenMapMachineTest extends StateMachineContract<StoredFrozenMapMachineTest.Stock> {
    private static final RecordCodec<Move> MOVES = RecordCodec.of(Move.class);

    record Move(String item, long shelf, int count) {}

    sealed interface Lot {}

    record Boxes(List<Integer> counts) implements Lot {}

    record Stock(FrozenMap<String, Long> counts) {}

    record State(long moves, FrozenMap<String, Long> counts, FrozenMap<Long, Lot> shelves) {}

    record FormerStock(TreePMap<String, Long> counts) {}

    record FormerState(long moves, TreePMap<String, Long> counts, TreePMap<Long, Lot> shelves) {}

    static class Store implements TypedMachine<Move, Stock, State> {
        final StateMap<String, Long> counts = StateMap.of(String.class, Long.class);
        final StateMap<Long, Lot> shelves = StateMap.of(Long.class, Lot.class);
        private long moves;

        @Override
        public Stock apply(Move move) {
            moves++;
            counts.merge(move.item(), (long) move.count(), Long::sum);
            if (move.count() == 0) {
                shelves.remove(move.shelf());
            } else {
                shelves.put(move.shelf(), new Boxes(List.of(move.count())));
            }
            return new Stock(counts.freeze());
        }

        @Override
        public State snapshot() {
            return new State(moves, counts.freeze(), shelves.freeze());
        }

        @Override
        public void restore(State state) {
            moves = state.moves();
            counts.restore(state.counts());
            shelves.restore(state.shelves());
        }

        @Override
        public long stateHash() {
            return StateHash.of(StateHash.of(counts.hash(), shelves.hash()), moves);
        }
    }

    static final class FormerStore implements TypedMachine<Move, FormerStock, FormerState> {
        private FormerState state = new FormerState(0, TreePMap.empty(), TreePMap.empty());

        @Override
        public FormerStock apply(Move move) {
            state = new FormerState(state.moves() + 1,
                state.counts().plus(move.item(), state.counts().getOrDefault(move.item(), 0L) + move.count()),
                move.count() == 0 ? state.shelves().minus(move.shelf())
                    : state.shelves().plus(move.shelf(), new Boxes(List.of(move.count()))));
            return new FormerStock(state.counts());
        }

        @Override
        public FormerState snapshot() {
            return state;
        }

        @Override
        public void restore(FormerState restored) {
            state = restored;
        }
    }

    static Move move(RandomGenerator random) {
        return new Move("item" + random.nextInt(5), random.nextInt(300), random.nextInt(4));
    }

    private static byte[] snapshotOf(StateMachine<?> machine) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(out);
        return out.toByteArray();
    }

    @Override
    protected StateMachine<Stock> newMachine() {
        return TypedNode.stateMachine(new Store());
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        return MOVES.encodeExact(move(random));
    }

    @Test
    void membersAgreeOnTheHashUnderFaults() {
        Simulation.of(this::newMachine, (random, number, maxLength) -> command(random, number))
            .withSessions(RecordCodec.of(Stock.class).exact()).run(1);
    }

    @Test
    void snapshotsAndRepliesHaveTheBytesOfPersistentMapsAndBothFormsAreRestored() throws IOException {
        final Store store = new Store();
        final FormerStore formerStore = new FormerStore();
        final EncodedMachine<Move, Stock, State> machine = EncodedMachine.of(store);
        final EncodedMachine<Move, FormerStock, FormerState> former = EncodedMachine.of(formerStore);
        machine.onLevel(Levels.FIRST);
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            final Move move = move(random);
            final Stock stock = store.apply(move);
            final byte[] reply = former.replies().encode(formerStore.apply(move));
            assertArrayEquals(reply, machine.replies().encode(stock));
            assertEquals(stock, machine.replies().decode(reply));
        }
        final byte[] exact = snapshotOf(machine);
        assertTrue(RecordCodec.isExact(exact), "the level does not choose the form");
        assertArrayEquals(snapshotOf(former), exact);
        final byte[] old = RecordCodec.of(FormerState.class).encodeFormer(formerStore.snapshot(), true);
        for (final byte[] bytes : List.of(exact, old)) {
            final EncodedMachine<Move, Stock, State> restored = EncodedMachine.of(new Store());
            restored.onLevel(Levels.SESSIONS);
            assertEquals(Optional.empty(), restored.restoreWithLosses(new ByteArrayInputStream(bytes)));
            assertEquals(machine.stateHash(), restored.stateHash());
        }
    }

    @Test
    void theHistoryOfPersistentMapsIsReplayedAndAChangeIsNamed(@TempDir Path dir) {
        final Path file = dir.resolve("store.history");
        RecordedHistory.of(() -> TypedNode.stateMachine(new FormerStore()))
            .recordIfAbsent(file, random -> move(random));
        RecordedHistory.of(this::newMachine).replay(file);
        final Map<String, Integer> names = EncodedMachine.of(new Store()).storedValues().orElseThrow().names();
        assertEquals(EncodedMachine.of(new FormerStore()).storedValues().orElseThrow().names(), names);
        assertTrue(names.containsKey("state.shelves.Boxes.counts:Integer"), names.toString());

        final class Forgetful extends Store {
            @Override
            public Stock apply(Move move) {
                shelves.clear();
                return super.apply(move);
            }
        }
        final RecordedHistory changed = RecordedHistory.of(() -> TypedNode.stateMachine(new Forgetful()));
        final String failure = assertThrows(Violation.class, () -> changed.replay(file)).getMessage();
        assertTrue(failure.contains(".shelves differs"), failure);
    }

    record Price(long cents, @Since(1) String note) {}

    record Prices(FrozenMap<String, Price> present, @Since(2) FrozenMap<String, Price> future) {}

    static final class Shop implements TypedMachine<Price, Long, Prices>, Versioned {
        final StateMap<String, Price> prices = StateMap.of(String.class, Price.class);

        @Override
        public Long apply(Price price) {
            prices.put("tea", price);
            return price.cents();
        }

        @Override
        public Prices snapshot() {
            return new Prices(prices.freeze(), null);
        }

        @Override
        public void restore(Prices state) {
            prices.restore(state.present());
        }

        @Override
        public int newestVersion() {
            return 2;
        }

        @Override
        public void onVersion(int from, int to) {
        }
    }

    @Test
    void aMarkCountsWithinAFrozenMapAndOnIt() throws IOException {
        final Shop shop = new Shop();
        final EncodedMachine<Price, Long, Prices> machine = EncodedMachine.of(shop);
        final RecordCodec<Prices> codec = RecordCodec.of(Prices.class);
        machine.versioned().orElseThrow().onVersion(0, 0);
        assertEquals(2, codec.latestMarkIn(new Prices(null, shop.prices.freeze())).version());
        shop.apply(new Price(5, null));
        assertEquals(shop.snapshot(), codec.decode(snapshotOf(machine)));
        shop.apply(new Price(5, "early"));
        final String refusal = assertThrows(StorageException.class, () -> snapshotOf(machine)).getMessage();
        assertTrue(refusal.contains("uses Price.note, which is @Since(1), at version 0"), refusal);
        machine.versioned().orElseThrow().onVersion(0, 1);
        assertEquals(shop.snapshot(), codec.decode(snapshotOf(machine)));
    }
}
