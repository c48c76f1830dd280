package exchange;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

import io.balsa.node.BalsaNode;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;

/** Keeps a sum for each name. The type arguments are the commands, the replies and the state. */
public final class Tally implements TypedMachine<Tally.Add, Long, FrozenMap<String, Long>> {
    public record Add(String name, long amount) { public Add { Objects.requireNonNull(name); } }

    final StateMap<String, Long> sums = StateMap.of(String.class, Long.class);

    @Override public Long apply(Add add) { return sums.merge(add.name(), add.amount(), Long::sum); }
    @Override public FrozenMap<String, Long> snapshot() { return sums.freeze(); } // copies nothing
    @Override public void restore(FrozenMap<String, Long> state) { sums.restore(state); }
    @Override public long stateHash() { return sums.hash(); }                     // members compare it

    public static void main(String[] args) {
        Duration timeout = Duration.ofMinutes(1);
        Tally tally = new Tally();
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(Path.of(args[0])), tally)) {
            node.submit(new Add("ada", 5), timeout).orElseThrow();               // durable, applied exactly once
            System.out.println(node.read(() -> tally.sums.get("ada"), timeout)); // linearizable
        }
    }
}
