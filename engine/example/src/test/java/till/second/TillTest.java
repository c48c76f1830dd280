package till.second;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.balsa.raft.testkit.Commands;
import io.balsa.raft.testkit.RecordedHistory;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import till.ForgetfulTill;
import till.second.Till.Command;
import till.second.Till.Dispute;
import till.second.Till.Pay;
import till.second.Till.Receipt;

class TillTest {
    @Test
    void oldCommandsDoWhatTheyDid() {
        RecordedHistory history = RecordedHistory.of(() -> TypedNode.stateMachine(new Till()));
        history.replay(Path.of("src/test/resources/till-1.history"));
        history.recordIfAbsent(Path.of("src/test/resources/till-2.history"),
            random -> random.nextInt(10) == 0 ? new Dispute(random.nextInt(20)) : new Pay(random.nextInt(1000)));
    }

    @Test
    void aForgottenDeclarationFailsTheReplay() {
        RecordedHistory history = RecordedHistory.of(() -> TypedNode.stateMachine(new ForgetfulTill()));
        String failure =
            assertThrows(Violation.class, () -> history.replay(Path.of("src/test/resources/till-1.history")))
                .getMessage();
        System.out.println(failure);
        assertTrue(failure.contains("under version 0 has another reply"), failure);
    }

    @Test
    void theUpgradeWorksUnderFaults() throws InterruptedException {
        RecordCodec<Command> codec = RecordCodec.of(Command.class);
        Commands commands = (random, number, maxLength) ->
            codec.encode(random.nextInt(10) == 0 ? new Dispute(number) : new Pay((int) number));
        Simulation<Receipt> upgrade = Simulation.of(() -> TypedNode.stateMachine(new Till()), commands)
            .withUpgradeFrom(() -> TypedNode.stateMachine(new till.first.Till()));
        Seeds.playOrReplay(upgrade, 2);
    }
}
