package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Poll;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a machine with a timer on three nodes with real logs and UDP. The test turns their clocks. */
@Tag("system")
final class TimedNodesTest {
    private static final long START = Duration.ofDays(20_000).toMillis();
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long YEAR = Duration.ofDays(365).toMillis();

    @TempDir
    private Path dir;

    private final Map<Integer, String> members = Loopback.members(3);
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<Alarm> machines = new ArrayList<>();
    private volatile long clock = START;

    /** The replicated state: the time, the date, the timer, how often it has rung, and at which entry last. */
    private record State(long now, long date, long due, long rings, long rungIndex) {
    }

    /** A command sets the timer to the next full hour of the calendar, once the group knows a time. */
    private final class Alarm implements StateMachine<Long>, Timed {
        private final long clockError;
        private volatile State state = new State(0, 0, NEVER, 0, 0);
        private volatile long restoredRings;
        private long toldDate;

        Alarm(long clockError) {
            this.clockError = clockError;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            final State old = state;
            state = new State(old.now, old.date, old.now == 0 ? NEVER : START + (old.rings + 1) * HOUR, old.rings,
                old.rungIndex);
            return old.now;
        }

        @Override
        public boolean countsLifetimes() {
            return true;
        }

        @Override
        public void onDate(long millis) {
            toldDate = millis;
        }

        @Override
        public long date() {
            return state.date;
        }

        @Override
        public void onTime(long index, long millis) {
            final State old = state;
            assertTrue(millis > old.now, "the time rises");
            state = toldDate >= old.due ? new State(millis, toldDate, NEVER, old.rings + 1, index)
                : new State(millis, toldDate, old.due, old.rings, old.rungIndex);
        }

        @Override
        public long now() {
            return state.now;
        }

        @Override
        public long wakeAt() {
            return state.due == NEVER ? NEVER : state.now + state.due - state.date;
        }

        @Override
        public long ownClock() {
            return clock + clockError;
        }

        @Override
        public Optional<View> freeze() {
            final State frozen = state;
            return Optional.of(out -> out.write(ByteBuffer.allocate(5 * Long.BYTES).putLong(frozen.now)
                .putLong(frozen.date).putLong(frozen.due).putLong(frozen.rings).putLong(frozen.rungIndex).array()));
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            final DataInputStream in = new DataInputStream(snapshot);
            state = new State(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
            restoredRings = state.rings;
        }
    }

    @AfterEach
    void closeAll() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
        machines.clear();
    }

    @Test
    void aTimerRingsOnceAfterRestartsAndUnderAnotherLeader() throws Exception {
        startAll(true);
        await("the group knows the time", () -> setTimer() != Timed.NEVER);
        ring(1);

        setTimer();
        restartWithClocksSetBack(false);
        ring(2);

        setTimer();
        agreedState();
        for (final RaftNode<Long> node : nodes) {
            node.takeSnapshot().get();
        }
        restartWithClocksSetBack(true);
        ring(3);

        setTimer();
        await("node 1 leads", () -> {
            nodes.forEach(node -> node.handOver(OptionalInt.of(1), PATIENCE));
            return nodes.get(1).status().role() == Role.LEADER;
        });
        nodes.remove(1).close(); // the wrong clock is one of the two that are left
        machines.remove(1);
        ring(4);
    }

    /** Node 0 has a clock that is a year ahead. */
    private void startAll(boolean first) {
        for (final int id : members.keySet()) {
            machines.add(new Alarm(id == 0 ? YEAR : 0));
            nodes.add(BalsaNode.of(id, members, dir.resolve("node" + id)).bootstrap(first).start(machines.get(id)));
        }
    }

    private void restartWithClocksSetBack(boolean fromSnapshot) {
        final State before = agreedState();
        closeAll();
        clock = START - YEAR;
        startAll(false);
        final State after = agreedState();
        assertEquals(new State(after.now, after.date, before.due, before.rings, before.rungIndex), after);
        assertTrue(after.now >= before.now, after::toString);
        machines.forEach(machine -> assertEquals(fromSnapshot ? before.rings : 0, machine.restoredRings));
    }

    /** Turns the clocks to the timer's hour. No command follows, so the leader must tell the time by itself. */
    private void ring(int hour) {
        clock = START + hour * HOUR;
        await("ring " + hour, () -> machines.stream().allMatch(machine -> machine.state.rings >= hour));
        final State state = agreedState();
        assertEquals(new State(state.now, state.date, Timed.NEVER, hour, state.rungIndex), state);
        assertTrue(state.date >= clock && state.date < clock + 1_000, state::toString);
    }

    /** Returns when it is due. While the clocks stand, a command that runs twice sets the same timer. */
    private long setTimer() {
        await("a leader takes the command", () -> nodes.stream()
            .anyMatch(node -> node.propose(new byte[1], PATIENCE) instanceof Outcome.Committed<Long>));
        return agreedState().due;
    }

    private State agreedState() {
        await("all nodes hold what is committed, and agree", () -> nodes.stream()
            .allMatch(node -> node.awaitReadable(Reading.ANYWHERE, PATIENCE) instanceof ReadOutcome.Readable)
            && machines.stream().map(machine -> machine.state).distinct().count() == 1);
        return machines.getFirst().state;
    }

    private void await(String what, BooleanSupplier condition) {
        new Poll(Duration.ofMillis(5), () -> machines.stream().map(machine -> machine.state).toList().toString())
            .until(condition, PATIENCE, '"' + what + "\" did not happen");
    }
}
