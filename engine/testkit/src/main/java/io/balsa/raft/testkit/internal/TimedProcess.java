package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.shared.DeclaredHash;
import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;

/** Presents a {@link SimProcess} to its node as a {@link Timed} machine that reads the simulated wall clock. */
final class TimedProcess<R> implements StateMachine<R>, Timed, CountsGaps, StateContents.Source, StartsEmpty,
    DeclaredHash {
    private final SimProcess<R> process;
    private final Timed machine;
    private final SimNode<R> node;

    TimedProcess(SimProcess<R> process, Timed machine, SimNode<R> node) {
        this.process = process;
        this.machine = machine;
        this.node = node;
    }

    @Override
    public R apply(long index, long term, DirectBuffer command, int offset, int length) {
        return process.apply(index, term, command, offset, length);
    }

    @Override
    public long stateHash() {
        return process.stateHash();
    }

    @Override
    public boolean declaresHash() {
        return DeclaredHash.isIn(process);
    }

    @Override
    public int stateHashVersion() {
        return process.stateHashVersion();
    }

    @Override
    public void onLevel(int level) {
        process.onLevel(level);
    }

    @Override
    public String describe(DirectBuffer command, int offset, int length) {
        return process.describe(command, offset, length);
    }

    @Override
    public Optional<View> freeze() {
        return process.freeze();
    }

    @Override
    public Optional<OnDisk> onDisk() {
        return process.onDisk();
    }

    @Override
    public Optional<Versioned> versioned() {
        return process.versioned();
    }

    @Override
    public boolean startsEmpty() {
        return StartsEmpty.is(process);
    }

    @Override
    public Optional<StateContents> stateContents() {
        return process.stateContents();
    }

    @Override
    public void restore(InputStream state) throws IOException {
        process.restore(state);
    }

    @Override
    public void onTime(long index, long millis) {
        process.onTime(index, millis, machine);
    }

    @Override
    public long now() {
        return machine.now();
    }

    @Override
    public long wakeAt() {
        return machine.wakeAt();
    }

    @Override
    public void onDate(long millis) {
        machine.onDate(millis);
    }

    @Override
    public long date() {
        return machine.date();
    }

    @Override
    public boolean countsLifetimes() {
        return machine.countsLifetimes();
    }

    @Override
    public boolean countsGaps() {
        return CountsGaps.is(machine);
    }

    @Override
    public void onLatestDate(long millis) {
        ((CountsGaps) machine).onLatestDate(millis);
    }

    @Override
    public long latestDate() {
        return ((CountsGaps) machine).latestDate();
    }

    @Override
    public void onGapCounted() {
        ((CountsGaps) machine).onGapCounted();
    }

    @Override
    public void onLag(boolean lags) {
        machine.onLag(lags);
    }

    @Override
    public long ownClock() {
        return node.wallClock();
    }
}
