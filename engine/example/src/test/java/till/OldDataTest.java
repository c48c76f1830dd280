package till;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePSet;
import till.second.Till;
import till.second.Till.Command;
import till.second.Till.Dispute;
import till.second.Till.Pay;
import till.second.Till.Receipt;
import till.second.Till.State;

/** Gives later releases a directory of the first one, with one payment in its snapshot and one in its log. */
@Timeout(300)
class OldDataTest {
    private final Duration timeout = Duration.ofMinutes(1);

    @TempDir
    private Path copy;
    @TempDir
    private Path results;

    @BeforeEach
    void runTheFirstRelease() {
        try (TypedNode<till.first.Till.Command, till.first.Till.Receipt> node =
            TypedNode.start(BalsaNode.development(copy), new till.first.Till())) {
            assertEquals(1, node.submit(new till.first.Till.Pay(170), timeout).orElseThrow().fee());
            node.backup(results.resolve("monday.backup"), timeout); // takes the snapshot
            assertEquals(1, node.submit(new till.first.Till.Pay(170), timeout).orElseThrow().fee());
        }
    }

    @Test
    void theRaiseBeginsTheNewRulesAndEndsTheWayBack() {
        Till machine = new Till();
        try (TypedNode<Command, Receipt> node = TypedNode.start(BalsaNode.development(copy), machine)) {
            assertEquals(new Receipt(3, 1), node.submit(new Pay(170), timeout).orElseThrow());
            assertEquals(SubmitOutcome.Reason.NOT_UPGRADED,
                assertInstanceOf(SubmitOutcome.Rejected.class, node.submit(new Dispute(1), timeout)).reason());

            assertInstanceOf(ChangeOutcome.Done.class, node.raft().raiseVersion(1, timeout));
            assertEquals(new Receipt(4, 2), node.submit(new Pay(170), timeout).orElseThrow());
            assertEquals(new Receipt(5, 0), node.submit(new Dispute(1), timeout).orElseThrow());
            assertEquals(new State(5, 5, TreePSet.singleton(1L)), node.read(machine::snapshot, timeout));
        }
        String refusal = assertThrows(RaftException.class,
            () -> TypedNode.start(BalsaNode.development(copy), new till.first.Till())).getMessage();
        assertTrue(refusal.contains("this group was raised to version 1"), refusal);
    }

    @Test
    void aRescueWithEachReleaseShowsAForgottenDeclaration() throws IOException {
        Path first = replay(new till.first.Till(), "first.backup");
        Till second = new Till();
        assertEquals(-1, Files.mismatch(first, replay(second, "second.backup")));
        assertEquals(new State(2, 2, null), second.snapshot());
        assertNotEquals(-1, Files.mismatch(first, replay(new ForgetfulTill(), "forgetful.backup")));
    }

    private Path replay(TypedMachine<?, ?, ?> machine, String name) {
        Path file = results.resolve(name);
        TypedNode.rescue(Rescue.of(copy).oldMembersAreStopped(true), file, machine);
        return file;
    }
}
