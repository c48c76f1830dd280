package locks;

import java.util.random.RandomGenerator;

import io.balsa.raft.testkit.Commands;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.ThrowingCommands;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import locks.Locks.Acquire;
import org.junit.jupiter.api.Test;

class LocksTest {
    private final RecordCodec<Acquire> codec = RecordCodec.of(Acquire.class);

    @Test
    void noCommandThrows() {
        Commands edges = (random, number, maxLength) -> codec.encode(codec.sample(random));
        ThrowingCommands.search(() -> TypedNode.stateMachine(new Locks()), edges, 1);
    }

    @Test
    void membersAgreeUnderFaults() throws InterruptedException {
        Commands contended = (random, number, maxLength) -> codec.encode(anyCommand(random, number));
        Simulation<Boolean> simulation = Simulation.of(() -> TypedNode.stateMachine(new Locks()), contended)
            .withSessions(RecordCodec.of(Boolean.class));
        Seeds.playOrReplay(simulation, 5);
    }

    private static Acquire anyCommand(RandomGenerator random, long number) {
        return new Acquire("lock-" + random.nextInt(8), (int) number);
    }
}
