package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.node.BalsaNode;
import io.balsa.raft.testkit.RecordedHistory;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import io.balsa.typed.Till.Account;
import io.balsa.typed.Till.Means;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the groups and the history in which former releases raised a {@link Till} to version 1. */
@ParameterizedClass
@ValueSource(strings = {"7d278b01", "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
class RecordedTillTest {
    @Parameter
    private String commit;

    private Path recorded(String name) {
        return Path.of("src/test/resources", commit, name);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({"0, only a log", "1, a snapshot before the raise", "2, a snapshot after the raise"})
    @Tag("system")
    void eachCommandKeepsItsVersion(String group, String stored, @TempDir Path dir) throws IOException {
        try (InputStream archive = Files.newInputStream(recorded("raised"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        final Till till = new Till();
        try (TypedNode<Till.Command, Till.Receipt> node =
            TypedNode.start(BalsaNode.development(dir.resolve(group)), till)) {
            final Till.State state = node.read(till::snapshot, PATIENCE);
            assertEquals(Map.of(1, new Account(Means.CASH, 300), 2, new Account(Means.VOUCHER, 300)), state.accounts(),
                stored);
            assertEquals(List.of(7L, 7L), state.refunds());
            assertEquals(1 + 1 + 2 + 2, state.fees(), "only version 1 rounds the fee of 150 cents up");
            assertEquals(new Till.Receipt(8, 2),
                node.submit(new Till.Pay(Means.VOUCHER, 150, 3), PATIENCE).orElseThrow());
        }
    }

    private static final class Unrounded extends Till {
        @Override
        long fee(Pay pay) {
            return pay.cents() / 100;
        }
    }

    @Test
    void theHistoryAdmitsOnlyTheSameRules() {
        final Path history = recorded("till.history");
        RecordedHistory.of(() -> TypedNode.stateMachine(new Till())).replay(history);
        final RecordedHistory changed = RecordedHistory.of(() -> TypedNode.stateMachine(new Unrounded()));
        final String found = assertThrows(Violation.class, () -> changed.replay(history)).toString();
        assertTrue(found.contains("under version 1 has another reply"), found);
    }
}
