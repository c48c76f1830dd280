package io.balsa.client;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;

/** Keeps a sum for each name, and describes what its members and its clients share. */
final class Tally implements TypedMachine<Tally.Add, Long, Tally.Sums> {
    static final MachineCodecs<Add, Long> CODECS = RecordCodec.ofMachine(Tally.class);
    static final Query<String, Long> SUM = new Query<>("sum", Codec.STRING, Codec.LONG);
    static final Codec<Add> COMMANDS = CODECS.commands();
    static final Codec<Long> REPLIES = CODECS.replies();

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
