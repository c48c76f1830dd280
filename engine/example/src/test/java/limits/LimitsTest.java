package limits;

import static limits.Command.Operation.CLOSE;
import static limits.Command.Operation.GRANT;
import static limits.Command.Operation.SPEND;
import static limits.CopyOnWriteTable.MISSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.ThrowingCommands;
import io.balsa.raft.testkit.contract.StateMachineContract;
import limits.Command.Operation;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks the rules of the state machine, alone and in simulated groups. */
class LimitsTest extends StateMachineContract<Reply> {
    private final Limits limits = new Limits(2);

    @Override
    protected StateMachine<Reply> newMachine() {
        return new Limits(20); // about as many as the commands keep open, so some meet FULL
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        return Command.encode(anyOperation(random), random.nextInt(40), number);
    }

    @Test
    void anAccountSpendsUpToItsLimit() {
        assertEquals(Reply.NO_ACCOUNT, apply(SPEND, 7, 0));
        assertEquals(Reply.OK, apply(GRANT, 7, 3));
        assertEquals(Reply.OK, apply(GRANT, 7, 2));
        assertEquals(Reply.OVER_LIMIT, apply(SPEND, 7, 6), "it would leave the missing value");
        assertEquals(Reply.OK, apply(SPEND, 7, 5));
        assertEquals(0, limits.limit(7));
        assertEquals(Reply.OK, apply(CLOSE, 7, 0));
        assertEquals(Reply.NO_ACCOUNT, apply(CLOSE, 7, 0));
        assertEquals(MISSING, limits.limit(7));
    }

    @Test
    void limitsAndTheNumberOfAccountsAreBounded() {
        assertEquals(Reply.OK, apply(GRANT, MISSING, Long.MAX_VALUE), "any long names an account");
        assertEquals(Reply.OVERFLOW, apply(GRANT, MISSING, 1));
        assertEquals(Long.MAX_VALUE, limits.limit(MISSING));
        assertEquals(Reply.OK, apply(GRANT, 2, 1));
        assertEquals(Reply.FULL, apply(GRANT, 3, 1));
        assertEquals(Reply.OK, apply(GRANT, 2, 1));
        assertEquals(Reply.OK, apply(CLOSE, 2, 0));
        assertEquals(Reply.OK, apply(GRANT, 3, 1));
    }

    @Test
    void theMachineAndTheCodecOfThePortRefuseMalformedCommands() {
        final long hash = limits.stateHash();
        for (final byte[] command : List.of(new byte[0], new byte[Command.LENGTH - 1], new byte[Command.LENGTH + 1],
            HexFormat.of().parseHex("00".repeat(16) + "03"), HexFormat.of().parseHex("00".repeat(16) + "ff"),
            Command.encode(GRANT, 7, MISSING), Command.encode(SPEND, 7, Long.MIN_VALUE))) {
            assertEquals(Reply.MALFORMED, apply(limits, command));
            assertThrows(IllegalArgumentException.class, () -> Command.CODEC.decodeStrictly(command));
        }
        assertEquals(hash, limits.stateHash());
    }

    @Test
    void noCommandThrows() {
        final long[] edges = {Long.MIN_VALUE, MISSING, 0, 1, 2, Long.MAX_VALUE - 1, Long.MAX_VALUE};
        ThrowingCommands.search(this::newMachine, (random, number, maxLength) -> Command.encode(anyOperation(random),
            edges[random.nextInt(edges.length)], edges[random.nextInt(edges.length)]), 1);
    }

    @Test
    void membersAgreeUnderFaults() throws InterruptedException {
        Seeds.playOrReplay(Simulation.of(this::newMachine, (random, number, maxLength) -> command(random, number))
            .withSessions(Reply.CODEC), 3);
    }

    static Operation anyOperation(RandomGenerator random) {
        return Operation.values()[random.nextInt(Operation.values().length)];
    }

    static Reply apply(Limits machine, byte[] command) {
        return machine.apply(1, 1, new UnsafeBuffer(command), 0, command.length);
    }

    private Reply apply(Operation operation, long account, long amount) {
        return apply(limits, Command.encode(operation, account, amount));
    }
}
