package io.balsa.raft.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.internal.checks.JvmAccess;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what every {@link OnDisk} machine must do. A machine's own test extends this, and says how one is opened and
 * what its commands look like. Replies are compared by equals; states by their view's bytes, their digest and their
 * time, date and next timer. Forces are checked only as far as {@link #losePower} drops what was not forced. A
 * {@link io.balsa.raft.spi.Versioned} machine is raised from 0 to its newest version just before its first command.
 *
 * @param <R> the machine's result
 */
public abstract class OnDiskContract<R> {
    private static final int COMMANDS = 2_000;
    private static final int STEP = 250;

    @TempDir
    private Path root;
    private final List<byte[]> commands = new ArrayList<>();
    private final List<Object> replies = new ArrayList<>();
    /** After each {@link #STEP} commands, beginning with none. */
    private final List<State> states = new ArrayList<>();
    private Path dir;
    private StateMachine<R> machine;
    private int applied;

    private record State(UnsafeBuffer view, long hash, long time, long date, long wakeAt) {
    }

    /** Returns a machine on the state in this directory, which exists and is empty at first. */
    protected abstract StateMachine<R> newMachine(Path dir) throws Exception;

    /**
     * Makes one command. Applying it twice should differ from applying it once.
     *
     * @param random the only source of chance there may be
     * @param number counts the commands
     */
    protected abstract byte[] command(RandomGenerator random, long number);

    /** Ends a machine as the end of its process does. By default it is closed, if it is {@link AutoCloseable}. */
    protected void kill(StateMachine<R> ended) throws Exception {
        if (ended.onDisk().orElseThrow() instanceof AutoCloseable database) {
            database.close();
        }
    }

    /** Drops what was not forced from the directory of a killed machine, where a test can do that. */
    protected void losePower(Path itsDir) throws Exception {
        // A real file system keeps it.
    }

    @BeforeAll
    static void requireJvmFlag() {
        JvmAccess.require();
    }

    @BeforeEach
    void expectWhatAMachineDoesWithoutRestarts() throws Exception {
        begin("reference");
        final RandomGenerator random = new SplittableRandom(1);
        states.add(state());
        while (applied < COMMANDS) {
            commands.add(command(random, applied + 1));
            replies.add(applyNext());
            if (applied % STEP == 0) {
                checkpoint();
                states.add(state());
            }
        }
        end();
        begin("state");
    }

    @AfterEach
    void end() throws Exception {
        final StateMachine<R> ended = machine;
        machine = null;
        if (ended != null) {
            kill(ended);
        }
    }

    @Test
    void anEmptyStateHasADigestIfAnyStateHas() {
        raise(); // the machine may have no digest under version 0, or not know that version
        if (machine.stateHash() == StateMachine.NO_HASH) {
            states.stream().skip(1).forEach(later -> StateMachineContract.assertNoHashEither(later.hash));
        }
    }

    @Test
    void commandsWithoutACheckpointLeaveNothing() throws Exception {
        applyUpTo(COMMANDS);
        assertEquals(0, restart(), "the mark of a state that has had no checkpoint");
        assertState();
    }

    @Test
    void aRestartFindsTheStateOfTheLastCheckpointAndGoesOnAlike() throws Exception {
        for (int mark = STEP; mark < COMMANDS; mark += 2 * STEP) {
            applyUpTo(mark);
            checkpoint().run();
            applyUpTo(COMMANDS);
            assertEquals(mark, restart(), "the mark of the last forced checkpoint");
            assertState();
        }
    }

    @Test
    void openingAgainDropsTheOpenTransaction() throws Exception {
        applyUpTo(STEP);
        checkpoint().run();
        applyUpTo(2 * STEP);
        disk().open(); // a node has failed, and another is started on its machine
        applied = STEP;
        checkpoint().run();
        assertState();
        assertEquals(STEP, restart());
        assertState();
        applyUpTo(2 * STEP);
    }

    @Test
    void anUnforcedCheckpointIsKeptOrLostAsAWhole() throws Exception {
        applyUpTo(STEP);
        final OnDisk.Force first = checkpoint();
        applyUpTo(2 * STEP);
        checkpoint();
        first.run();
        applyUpTo(3 * STEP);
        checkpoint();
        applyUpTo(4 * STEP);
        assertTrue(restart() >= STEP, "a forced checkpoint is lost");
        assertState();
    }

    @Test
    void aForceCoversEarlierCheckpointsAndEarlierProcesses() throws Exception {
        applyUpTo(STEP);
        checkpoint();
        end();
        final int found = open();
        if (found > 0) {
            checkpoint().run(); // without changes, as a node does at its start
        }
        assertEquals(found, restart());
        assertState();
        applyUpTo(2 * STEP);
        checkpoint();
        applyUpTo(3 * STEP);
        checkpoint().run();
        assertEquals(3 * STEP, restart());
        assertState();
    }

    @Test
    void aLongMarkComesBackAtEachOpenUntilAShortOneReplacesIt() throws Exception {
        final byte[] mark = new byte[8 << 20]; // as with a full table of sessions
        new SplittableRandom(2).nextBytes(mark);
        applyUpTo(STEP);
        disk().checkpoint(mark.clone()).run();
        end();
        machine = newMachine(dir);
        assertArrayEquals(mark, disk().open().orElseThrow());
        assertArrayEquals(mark, disk().open().orElseThrow());
        tellVersionAfter(STEP);
        assertState();
        checkpoint().run();
        assertEquals(STEP, restart());
    }

    @Test
    void clearRemovesMarkStateAndOpenTransactionDurably() throws Exception {
        applyUpTo(STEP);
        checkpoint().run();
        applyUpTo(2 * STEP);
        clear();
        assertState();
        assertEquals(0, restart(), "the mark of a cleared state");
        assertState();
        applyUpTo(STEP);
        clear();
        applyUpTo(2 * STEP);
    }

    @Test
    void aRestoredStateIsKeptFromItsCheckpointOn() throws Exception {
        applyUpTo(STEP);
        checkpoint().run();
        applyUpTo(COMMANDS);
        restore(2 * STEP);
        assertEquals(0, restart(), "the mark of a restore without a checkpoint");
        restore(3 * STEP);
        checkpoint().run();
        assertState();
        assertEquals(3 * STEP, restart());
        assertState();
        applyUpTo(COMMANDS);
    }

    @Test
    void halfARestoreFailsAndIsRemovedByClear() throws Exception {
        applyUpTo(STEP);
        checkpoint().run();
        clear();
        tellVersionAfter(COMMANDS);
        final byte[] whole = states.getLast().view.byteArray();
        final InputStream unreadable = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the rest of the snapshot cannot be read");
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return read();
            }
        };
        assertThrows(Exception.class, () -> machine
            .restore(new SequenceInputStream(new ByteArrayInputStream(whole, 0, whole.length / 2), unreadable)));
        assertEquals(0, restart(), "the mark of half a restore");
        clear();
        assertState();
        applyUpTo(STEP);
    }

    @Test
    void viewsAndForcesRunBesideLaterCommandsAndCheckpoints() throws Exception {
        applyUpTo(STEP);
        checkpoint();
        final StateMachine.View early = view();
        final StateMachine.View late = view();
        try (ExecutorService writer = Executors.newSingleThreadExecutor();
             ExecutorService forcer = Executors.newSingleThreadExecutor()) {
            final Future<UnsafeBuffer> written = writer.submit(() -> bytesOf(early));
            final List<Future<?>> forces = new ArrayList<>();
            while (applied < COMMANDS) {
                applyUpTo(applied + STEP / 2);
                final OnDisk.Force force = checkpoint();
                forces.add(forcer.submit(() -> {
                    force.run();
                    return force;
                }));
            }
            assertEquals(states.get(1).view, written.get(), "a view that is written meanwhile");
            assertEquals(states.get(1).view, writer.submit(() -> bytesOf(late)).get(), "a view that is written later");
            for (final Future<?> force : forces) {
                force.get();
            }
        }
        early.release();
        late.release();
        assertEquals(COMMANDS, restart());
        assertState();
    }

    private void begin(String name) throws Exception {
        dir = Files.createDirectory(root.resolve(name));
        assertEquals(0, open(), "the mark of a new state");
        clear();
    }

    /** Returns how many commands the mark stands for. */
    private int open() throws Exception {
        machine = newMachine(dir);
        final Optional<byte[]> mark = disk().open();
        mark.ifPresent(bytes -> assertEquals(Integer.BYTES, bytes.length, "the length of the mark"));
        applied = mark.map(bytes -> ByteBuffer.wrap(bytes).getInt()).orElse(0);
        tellVersionAfter(applied);
        return applied;
    }

    private void tellVersionAfter(int count) {
        final KnownVersions versions = new KnownVersions(machine);
        versions.tell(count == 0 ? 0 : versions.newest());
    }

    private int restart() throws Exception {
        end();
        losePower(dir);
        return open();
    }

    private OnDisk disk() {
        return machine.onDisk().orElseThrow(() -> new AssertionError("the machine does not implement OnDisk"));
    }

    private OnDisk.Force checkpoint() throws IOException {
        return disk().checkpoint(ByteBuffer.allocate(Integer.BYTES).putInt(applied).array());
    }

    private void clear() throws IOException {
        tellVersionAfter(0);
        disk().clear();
        applied = 0;
    }

    private void restore(int count) throws IOException {
        tellVersionAfter(count);
        disk().clear();
        machine.restore(new ByteArrayInputStream(states.get(count / STEP).view.byteArray()));
        applied = count;
    }

    private void raise() {
        final KnownVersions versions = new KnownVersions(machine);
        versions.raise(0, versions.newest());
    }

    private Object applyNext() {
        if (applied == 0) {
            raise();
        }
        final byte[] command = commands.get(applied++);
        if (machine instanceof Timed timed) {
            timed.onDate(1_800_000_000_000L + 2L * applied);
            timed.onTime(2L * applied - 1, 1_700_000_000_000L + applied);
        }
        return machine.apply(2L * applied, 1, new UnsafeBuffer(command), 0, command.length);
    }

    private void applyUpTo(int count) {
        while (applied < count) {
            assertEquals(replies.get(applied), applyNext(), "the reply to command " + applied);
        }
    }

    private void assertState() throws IOException {
        assertEquals(states.get(applied / STEP), state(), "the state after " + applied + " commands");
    }

    private State state() throws IOException {
        final StateMachine.View view = view();
        try {
            return machine instanceof Timed timed
                ? new State(bytesOf(view), machine.stateHash(), timed.now(), timed.date(), timed.wakeAt())
                : new State(bytesOf(view), machine.stateHash(), 0, 0, Timed.NEVER);
        } finally {
            view.release();
        }
    }

    private StateMachine.View view() {
        return machine.freeze().orElseThrow(() -> new AssertionError("a machine that is OnDisk must offer a view"));
    }

    private static UnsafeBuffer bytesOf(StateMachine.View view) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.writeTo(out);
        return new UnsafeBuffer(out.toByteArray());
    }
}
