package payments;

import java.nio.file.Path;
import java.util.function.Consumer;

import io.balsa.node.Replay;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.TypedNode;

/** Finds the commands that have changed an account's balance, in the log of a stopped member or of a copy. */
public final class Audit {
    private final Ledger ledger = new Ledger();
    private FrozenMap<String, Long> before = ledger.balances.freeze();

    Replay.Report run(Path dir, String account, Consumer<String> out) {
        return TypedNode.replay(Replay.of(dir), ledger, step -> {
            FrozenMap<String, Long> after = ledger.balances.freeze();
            if (step instanceof Replay.Step.Command<Ledger.Command, Boolean> applied) {
                for (FrozenMap.Change<String, Long> change : after.changesSince(before)) {
                    if (change.key().equals(account)) {
                        out.accept(step.index() + ": " + change.before() + " -> " + change.after() + " by "
                            + applied.command());
                    }
                }
            }
            before = after;
        });
    }

    /** Arguments: the member's directory, and the account. */
    public static void main(String[] args) {
        System.out.println(new Audit().run(Path.of(args[0]), args[1], System.out::println));
    }
}
