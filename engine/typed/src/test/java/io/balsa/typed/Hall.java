package io.balsa.typed;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.StateHash;

/** Sells seats that were loaded before the founding. It has an index and a queue, and no state hash. */
class Hall implements TypedMachine<Hall.Booking, Boolean, Hall.State> {
    static final int SEATS = 100;
    static final int FOUNDERS = 3;
    /** The bookings that a recorded group has taken. */
    static final int BOOKINGS = 40;

    record Booking(String party, List<Integer> seats) {
        /** Returns a booking of two seats. Every third asks for a sold one, so its savepoint gives the first back. */
        static Booking of(int number) {
            return new Booking("größe " + number % 7, List.of(2 * number, number % 3 == 2 ? 0 : 2 * number + 1));
        }
    }

    record Seat(String party, long price) {
    }

    record State(FrozenMap<Integer, Seat> seats, FrozenQueue<Integer> sales) {
    }

    /** Adds the state hash. */
    static final class Hashed extends Hall {
        @Override
        public long stateHash() {
            return StateHash.of(seats.hash(), sales.hash());
        }
    }

    final StateMap<Integer, Seat> seats = StateMap.of(Integer.class, Seat.class);
    final StateIndex<String, Integer> byParty = seats.index(String.class, (number, seat) -> List.of(seat.party()));
    final StateQueue<Integer> sales = StateQueue.of(Integer.class);

    /** Returns an empty hall for a recorded group, whose name says whether it has a hash. */
    static Hall of(Path group) {
        return group.getFileName().toString().endsWith("-hash") ? new Hashed() : new Hall();
    }

    /** Returns a founder. The addresses are fixed, since the recorded memberships hold them. */
    static BalsaNode founder(Path group, int id) {
        return BalsaNode.of(id, Map.of(0, "127.7.1.44:17010", 1, "127.7.1.44:17012", 2, "127.7.1.44:17014"),
            group.resolve(Integer.toString(id))).cluster("hall");
    }

    Hall loaded() {
        for (int number = 0; number < SEATS; number++) {
            seats.put(number, new Seat("", 100 + number));
        }
        return this;
    }

    /** Returns the seats, the order of the index, and the cursor that stands for all sales. */
    List<Object> contents() {
        return List.of(new TreeMap<>(seats), byParty.keys(SEATS), sales.lastCursor());
    }

    @Override
    public Boolean apply(Booking booking) {
        return Savepoint.atomically(() -> booking.seats().stream().allMatch(number -> sell(number, booking.party())));
    }

    private boolean sell(int number, String party) {
        final Seat before = seats.put(number, new Seat(party, seats.get(number).price()));
        return sales.offer(number) && before.party().isEmpty();
    }

    @Override
    public State snapshot() {
        return new State(seats.freeze(), sales.freeze());
    }

    @Override
    public void restore(State state) {
        seats.restore(state.seats());
        sales.restore(state.sales());
    }
}
