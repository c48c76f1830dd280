package io.balsa.kv.server.script;

import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.LongSupplier;

import io.balsa.kv.ManualClock;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.FakeCluster;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.Sessions;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the steps of the {@link ScriptRunner} by hand, to see when a script is proposed and when it waits. */
final class ScriptRunnerTest implements ScriptRunner.Driver {
    private static final long START = 1_800_000_000_000L;
    private static final String LONG = "v".repeat(900_000);

    private final FakeCluster cluster =
        new FakeCluster(Sessions.Bounds.DEFAULT, List.of(new HeapShare(24 << 20, 64 << 20)));
    private final KvStateMachine machine = cluster.machines.getFirst();
    private final GrowthGate gate = new GrowthGate(machine);
    private final ScriptRunner runner = new ScriptRunner(machine, local(), gate,
        new LevelGate(cluster.member(0), machine), new ScriptCalls()::execute, this);
    private final Route route = new ScriptRoute(local(), runner);
    private LongSupplier step;
    private long session;
    private long sequence;

    @Override
    public void start(LongSupplier steps) {
        step = steps;
    }

    @Override
    public void wake() {
        // the test takes the steps
    }

    @Override
    public long nowNs() {
        return 0;
    }

    @Override
    public long seed() {
        return 0;
    }

    private LocalRoute local() {
        return new LocalRoute(cluster.member(0), machine, gate);
    }

    @BeforeEach
    void activate() throws Exception {
        cluster.tellTime(START, START);
        cluster.level = Levels.FLOOR;
        session = ((KvReply.Int) reply(route.submit(new Call.OpenSession()))).value();
        final Attempt first = submit(script("return 1"));
        stepUntilPause();
        reply(first);
        cluster.awaitIdle(); // the reply comes before the runner learns that nothing is under way
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static Command script(String text) {
        return Command.call(RandomWords.bytes(List.of("EVAL", text, "0")));
    }

    private Attempt submit(Command command) {
        return route.submit(session, ++sequence, 0, command);
    }

    private static KvReply reply(Attempt attempt) {
        return assertInstanceOf(Result.Answered.class, attempt.await(ManualClock.patientDeadlineNs()))
            .reply();
    }

    /** Tells whether anything was proposed. */
    private boolean stepUntilPause() {
        final int before = cluster.offered.get();
        long pauseNs = 0;
        while (pauseNs == 0) {
            pauseNs = step.getAsLong();
        }
        return cluster.offered.get() > before;
    }

    private void commit() throws Exception {
        cluster.openGate();
        cluster.awaitIdle();
    }

    private void fill(int keys) throws Exception {
        for (int i = 0; i < keys; i++) {
            reply(submit(command(OpCode.SET, "k" + i, LONG)));
        }
        cluster.awaitIdle();
    }

    private void assertWaitsForTheCommit(String text, long expected) throws Exception {
        final Attempt script = submit(script(text));
        assertFalse(stepUntilPause());
        commit();
        assertTrue(stepUntilPause());
        assertEquals(new KvReply.Int(expected), reply(script));
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND", "DEL", "FLUSHALL"})
    void aSpeculativeStateTakesNoMoreMemoryThanOneRequest(String write) throws Exception {
        fill(20);
        cluster.shutGate();
        for (int i = 0; i < 20; i++) {
            submit(switch (write) {
                case "APPEND" -> command(OpCode.APPEND, "k" + i, "x");
                case "DEL" -> command(OpCode.DEL, "k" + i);
                default -> Command.call(RandomWords.bytes(List.of(write)));
            });
        }
        assertWaitsForTheCommit("return 1", 1);
    }

    @Test
    void theLastSpeculativeStateKeepsNoValueThatLaterWritesReplace() throws Exception {
        fill(1);
        final WeakReference<byte[]> old =
            new WeakReference<>(machine.view().string(RandomWords.bytes(List.of("k0")).getFirst()));
        submit(script("return 1"));
        assertTrue(stepUntilPause());
        assertNotNull(old.get());
        submit(command(OpCode.APPEND, "k0", "x"));
        commit();
        System.gc();
        assertNull(old.get());
    }

    @Test
    void noEntryHasTheMembersDigestManyLongStrings() throws Exception {
        cluster.shutGate();
        submit(command(OpCode.SET, "a", LONG));
        submit(command(OpCode.SET, "b", LONG));
        submit(script("return redis.call('exists', 'a')"));
        assertTrue(stepUntilPause());
        assertWaitsForTheCommit("return redis.call('exists', 'a', 'b')", 2);
    }

    @Test
    void theGateRefusesNoGrowthThatWasMeasuredOnASpeculativeState() throws Exception {
        fill(26);
        cluster.fates.add(FakeCluster.Fate.REFUSE_DISK_FULL);
        cluster.shutGate();
        submit(command(OpCode.SET, "a", LONG));
        sequence--; // the refused write leaves its number free
        assertWaitsForTheCommit("return redis.call('exists', 'a') == 0 and 0 or redis.call('setrange', 'b', 1e6, 'x')",
            0);
    }

    @Test
    void aScriptBehindAHeldWriteRunsAsSoonAsThatIsReleased() throws Exception {
        cluster.shutGate();
        route.resubmit(session, ++sequence, 0, script("return 1"), 3); // it runs alone
        assertTrue(stepUntilPause());
        route.flush();
        submit(command(OpCode.SET, "k", "v"));
        submit(script("return 2"));
        commit();
        final int before = cluster.offered.get();
        stepUntilPause();
        assertEquals(before + 2, cluster.offered.get());
    }
}
