package io.balsa.kv.labs;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.command.PlainKeyspace;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.testkit.linearizability.Model;

/**
 * Executes transactions one at a time on a {@link PlainKeyspace}; a lone command is a transaction of one. The answer to
 * a leading TIME sets the model's date, which must never go back. The PTTL of {@link #CLOCK} that follows
 * shows the time that lifetimes count.
 *
 * @param timed whether every transaction begins with TIME, so that replies about time can be compared exactly
 */
record KeyspaceModel(boolean timed) implements Model<KeyspaceModel.State, List<List<String>>, List<KvReply>> {
    /** A key whose lifetime outlasts the run. */
    static final String CLOCK = "clock";

    /** Compares keys by their contents and the time. */
    record State(PlainKeyspace keys, List<String> contents) {
        @Override
        public boolean equals(Object other) {
            return other instanceof State state && contents.equals(state.contents) && keys.now() == state.keys.now();
        }

        @Override
        public int hashCode() {
            return contents.hashCode();
        }
    }

    @Override
    public State initialState() {
        return new State(timed ? new PlainKeyspace().at(0) : new PlainKeyspace(), List.of());
    }

    @Override
    public Optional<State> step(State state, List<List<String>> commands, List<KvReply> replies) {
        final PlainKeyspace keys = timed ? at(state.keys, replies) : state.keys.copy();
        boolean possible = keys.now() >= state.keys.now();
        for (int i = 0; possible && i < commands.size(); i++) {
            final String name = commands.get(i).getFirst();
            possible = compared(name, keys.run(commands.get(i))).equals(compared(name, replies.get(i)));
        }
        return possible ? Optional.of(new State(keys, keys.contents())) : Optional.empty();
    }

    /** Serves only the explanation of a violation, since a clerk asks until it has an answer. */
    @Override
    public State stepUnseen(State state, List<List<String>> commands) {
        final PlainKeyspace keys = state.keys.copy();
        commands.forEach(keys::run);
        return new State(keys, keys.contents());
    }

    private static PlainKeyspace at(PlainKeyspace keys, List<KvReply> replies) {
        final long date = millis(replies.getFirst());
        final long expiry = keys.expiresAt(CLOCK.getBytes(StandardCharsets.US_ASCII));
        return keys.at(date, expiry == Keyspace.NEVER ? 0 : date + ((KvReply.Int) replies.get(1)).value() - expiry);
    }

    private static long millis(KvReply time) {
        final List<byte[]> parts = ((KvReply.Values) time).values();
        return Decimal.parse(parts.get(0)) * 1000 + Decimal.parse(parts.get(1)) / 1000;
    }

    private Object compared(String name, KvReply reply) {
        return switch (name) {
            case "RANDOMKEY", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER", "BALSA.REVISION" -> outline(reply);
            case "TIME", "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME" -> timed ? reply : outline(reply);
            default -> reply;
        };
    }

    private static Object outline(KvReply reply) {
        return switch (reply) {
            case KvReply.Int number -> Math.min(number.value(), 1);
            case KvReply.Bulk bulk -> bulk.value() != null;
            case KvReply.Values values -> values.values().size();
            case KvReply.Many many -> many.items().size();
            default -> reply;
        };
    }
}
