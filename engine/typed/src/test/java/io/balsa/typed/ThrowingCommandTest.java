package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import io.balsa.mmap.LogDump;
import io.balsa.node.BalsaNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.ThrowingCommands;
import io.balsa.raft.testkit.checks.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds a command that throws, before production and after it, and takes the manual's way out. */
class ThrowingCommandTest {
    sealed interface Command {}

    record Pay(BigDecimal amount) implements Command {
        Pay {
            Objects.requireNonNull(amount);
        }
    }

    record Split(int parts) implements Command {
        Split {
            if (parts < 1) {
                throw new IllegalArgumentException("parts: at least 1");
            }
        }
    }

    sealed interface Reply {}

    record Balance(BigDecimal amount) implements Reply {
    }

    record Refused(String why) implements Reply {
    }

    private static class Careless implements TypedMachine<Command, Reply, BigDecimal> {
        BigDecimal pot = BigDecimal.ZERO;

        @Override
        public Reply apply(Command command) {
            return switch (command) {
                case Pay pay -> balance(pot.add(pay.amount()));
                case Split split -> split(split.parts());
            };
        }

        Reply split(int parts) {
            return balance(pot.divide(BigDecimal.valueOf(parts)));
        }

        final Reply balance(BigDecimal amount) {
            pot = amount;
            return new Balance(pot);
        }

        @Override
        public BigDecimal snapshot() {
            return pot;
        }

        @Override
        public void restore(BigDecimal state) {
            pot = state;
        }
    }

    private static final class Pot extends Careless {
        @Override
        Reply split(int parts) {
            final BigDecimal share;
            try {
                share = pot.divide(BigDecimal.valueOf(parts));
            } catch (ArithmeticException e) { // nothing has changed yet
                return new Refused(pot + " cannot be split into " + parts + " equal parts");
            }
            return balance(share);
        }
    }

    private static void search(Supplier<Careless> machine) {
        final RecordCodec<Command> codec = RecordCodec.of(Command.class);
        ThrowingCommands.search(() -> TypedNode.stateMachine(machine.get()),
            (random, number, maxLength) -> codec.encode(codec.sample(random)), 1);
    }

    @Test
    void theTestKitFindsTheFewCommandsThatThrow() {
        final Violation found = assertThrows(Violation.class, () -> search(Careless::new));
        assertInstanceOf(ArithmeticException.class, found.getCause());
        assertTrue(found.getMessage().matches("seed 1: the last .*\n  Pay\\[amount=.*]\n  Split\\[parts=\\d+]"),
            found.getMessage());
        search(Pot::new);
    }

    @Test
    @Tag("system")
    void theMessageAndTheDumpNameItAndACorrectedProgramGoesOn(@TempDir Path dir) {
        final String why;
        final long index;
        try (TypedNode<Command, Reply> node = TypedNode.start(BalsaNode.development(dir), new Careless())) {
            node.submit(new Pay(BigDecimal.TEN), PATIENCE).orElseThrow();
            assertInstanceOf(SubmitOutcome.Unknown.class, node.submit(new Split(3), PATIENCE));
            why = node.raft().ended().join().orElseThrow();
            index = node.raft().status().appliedIndex() + 1;
        }
        assertTrue(why.startsWith("the state machine threw at entry " + index + " "), why);
        assertTrue(why.contains("; the command is Split; "), why);
        assertFalse(why.contains("parts"), why);

        final String line =
            ".* entry index " + index + " .* bytes, command \\d+ of \\d+: \\{\"Split\": \\{\"parts\": 3}}";
        final List<String> lines = new ArrayList<>();
        assertFalse(LogDump.dumpEntry(dir, index + 100, lines::add));
        assertTrue(LogDump.dumpEntry(dir, index, lines::add));
        assertEquals(1, lines.size());
        LogDump.dump(dir, lines::add);
        assertEquals(2, lines.stream().filter(one -> one.matches(line)).count(), lines.toString());

        try (TypedNode<Command, Reply> node = TypedNode.start(BalsaNode.development(dir), new Pot())) {
            assertInstanceOf(Refused.class, node.submit(new Split(3), PATIENCE).orElseThrow());
            assertEquals(new Balance(BigDecimal.TWO), node.submit(new Split(5), PATIENCE).orElseThrow());
        }
    }
}
