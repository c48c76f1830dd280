package io.balsa.client;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;

/** Keeps a sum for each name, and describes what its members and its clients share. */
final class Tally implements TypedMachine<Tally.Add, Long, Tally.Sums> {
    static final Codec<Add> COMMANDS = RecordCodec.of(Add.class).exact();
    static final Codec<Long> REPLIES = Codec.LONG;
    static final Query<String, Long> SUM = new Query<>("sum", Codec.STRING, Codec.LONG);

    final Map<String, Long> sums = new TreeMap<>();

    record Add(String name, long amount) {
        Add {
            Objects.requireNonNull(name, "name");
        }
    }

    record Sums(Map<String, Long> sums) {
    }

    @Override
    public Long apply(Add add) {
        return sums.merge(add.name(), add.amount(), Long::sum);
    }

    @Override
    public Sums snapshot() {
        return new Sums(new TreeMap<>(sums));
    }

    @Override
    public void restore(Sums state) {
        sums.clear();
        sums.putAll(state.sums());
    }
}
