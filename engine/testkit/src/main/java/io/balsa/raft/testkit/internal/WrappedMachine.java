package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.shared.DeclaredHash;
import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;

/**
 * Forwards all calls but {@code apply} and {@code onDisk} to another machine.
 *
 * @param <I> the result of the inner machine
 */
abstract class WrappedMachine<I, R> implements StateMachine<R>, StartsEmpty, DeclaredHash {
    final StateMachine<I> machine;

    WrappedMachine(StateMachine<I> machine) {
        this.machine = machine;
    }

    @Override
    public boolean startsEmpty() {
        return StartsEmpty.is(machine);
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public boolean declaresHash() {
        return DeclaredHash.isIn(machine);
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

    @Override
    public Optional<View> freeze() {
        return machine.freeze();
    }

    @Override
    public void restore(InputStream state) throws IOException {
        machine.restore(state);
    }

    @Override
    public Optional<Versioned> versioned() {
        return machine.versioned();
    }
}
