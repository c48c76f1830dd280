package io.balsa.raft.testkit;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StateMark;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.DirectBuffer;

/**
 * Runs an in-memory machine as an {@link OnDisk} one for one process, and checks that the node keeps that contract. The
 * machine's memory acts as the open transaction, and a checkpoint commits its view to the server's {@link SimState}.
 */
class MachineOnDisk<R> implements StateMachine<R>, OnDisk {
    /** Makes failed forces rarer than failed snapshot calls, since a failed force stops the node. */
    private static final double FAILED_FORCES = 1 / 16.0;

    private final StateMachine<R> machine;
    private final SimDisk disk;
    private final SimState state;
    private final KillSwitch killSwitch;
    private final byte[] empty;
    private boolean hasChanges;
    private int views;

    private MachineOnDisk(StateMachine<R> machine, SimDisk disk, KillSwitch killSwitch) {
        this.machine = machine;
        this.disk = disk;
        this.killSwitch = killSwitch;
        state = disk.state();
        state.setFailed(false);
        empty = bytes();
    }

    static <R> StateMachine<R> of(StateMachine<R> machine, SimDisk disk, KillSwitch killSwitch) {
        return machine instanceof Timed timed ? new WithTime<>(machine, disk, killSwitch, timed)
            : new MachineOnDisk<>(machine, disk, killSwitch);
    }

    private byte[] bytes() {
        final View view = machine.freeze().orElseThrow(() -> new IllegalArgumentException("STATE_ON_DISK: the"
            + " simulated disk stores what the machine's view writes; implement freeze and restore"));
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            view.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        view.release();
        return out.toByteArray();
    }

    @Override
    public Optional<byte[]> open() throws IOException {
        machine.restore(new ByteArrayInputStream(state.newest().state().orElse(empty)));
        hasChanges = false;
        return state.newest().mark().map(StateMark::encode);
    }

    @Override
    public Force checkpoint(byte[] mark) {
        killSwitch.onCall();
        final SimState.Commit commit = new SimState.Commit(Optional.of(StateMark.decode(mark)), Optional.of(bytes()));
        state.commit(commit);
        hasChanges = false;
        return () -> force(commit);
    }

    private void force(SimState.Commit commit) throws IOException {
        killSwitch.onCall();
        require(!state.hasFailed(), "forces its state after a force has failed");
        if (disk.drawSnapshotFault(disk.snapshotFaults().failed() * FAILED_FORCES)) {
            state.setFailed(true);
            throw new IOException("n" + disk.nodeId() + "'s disk fails at its state");
        }
        require(state.force(commit), "forces a checkpoint that it has cleared");
    }

    @Override
    public void clear() throws IOException {
        killSwitch.onCall();
        require(views == 0, "clears its state under a view");
        state.clear();
        machine.restore(new ByteArrayInputStream(empty));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        require(state.newest().state().isEmpty(), "restores a snapshot into a state that it has not cleared");
        machine.restore(snapshot);
        state.commit(new SimState.Commit(Optional.empty(), Optional.of(bytes())));
        killSwitch.onCall();
    }

    @Override
    public Optional<View> freeze() {
        require(!hasChanges, "freezes a state with an open transaction");
        views++;
        return machine.freeze().map(view -> new View() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                view.writeTo(out);
            }

            @Override
            public void release() {
                views--;
                view.release();
            }
        });
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("State on disk: n" + disk.nodeId() + " " + otherwise);
        }
    }

    @Override
    public R apply(long index, long term, DirectBuffer command, int offset, int length) {
        hasChanges = true;
        return machine.apply(index, term, command, offset, length);
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public int stateHashVersion() {
        return machine.stateHashVersion();
    }

    @Override
    public void onLevel(int level) {
        machine.onLevel(level);
    }

    @Override
    public String describe(DirectBuffer command, int offset, int length) {
        return machine.describe(command, offset, length);
    }

    private static final class WithTime<R> extends MachineOnDisk<R> implements Timed.Delegate {
        private final Timed timed;

        WithTime(StateMachine<R> machine, SimDisk disk, KillSwitch killSwitch, Timed timed) {
            super(machine, disk, killSwitch);
            this.timed = timed;
        }

        @Override
        public Timed timed() {
            return timed;
        }
    }
}
