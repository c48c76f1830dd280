package exchange;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

import io.balsa.node.BalsaNode;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.pcollections.TreePMap;

/** Keeps a sum for each name. The type arguments are the commands, the replies and the state. */
public final class Tally implements TypedMachine<Tally.Add, Long, TreePMap<String, Long>> {
    public record Add(String name, long amount) { public Add { Objects.requireNonNull(name); } }

    TreePMap<String, Long> sums = TreePMap.empty(); // persistent, so a snapshot copies nothing

    @Override public Long apply(Add add) {
        sums = sums.plus(add.name(), sums.getOrDefault(add.name(), 0L) + add.amount());
        return sums.get(add.name());
    }
    @Override public TreePMap<String, Long> snapshot() { return sums; }
    @Override public void restore(TreePMap<String, Long> state) { sums = state; }

    public static void main(String[] args) {
        Duration timeout = Duration.ofMinutes(1);
        Tally tally = new Tally();
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(Path.of(args[0])), tally)) {
            node.submit(new Add("ada", 5), timeout).orElseThrow();               // durable, applied exactly once
            System.out.println(node.read(() -> tally.sums.get("ada"), timeout)); // linearizable
        }
    }
}
