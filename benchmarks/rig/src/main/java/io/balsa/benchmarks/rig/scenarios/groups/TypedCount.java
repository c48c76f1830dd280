package io.balsa.benchmarks.rig.scenarios.groups;

import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;

/** Counts commands as a typed state machine without a hash, so that its members compare digests of their snapshots. */
final class TypedCount implements TypedMachine<TypedCount.Add, Long, Long> {
    static final byte[] COMMAND = RecordCodec.of(Add.class).encode(new Add(1));

    private long count;

    record Add(int amount) {}

    @Override
    public Long apply(Add add) {
        count += add.amount();
        return count;
    }

    @Override
    public Long snapshot() {
        return count;
    }

    @Override
    public void restore(Long state) {
        count = state;
    }
}
