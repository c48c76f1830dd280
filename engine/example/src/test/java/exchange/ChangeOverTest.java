package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import exchange.Tally.Add;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes members between a persistent map, a plain one and a {@code StateMap}, on their directories. */
@Tag("system")
@Timeout(300)
class ChangeOverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PersistentTally model = new PersistentTally();
    private final Map<TypedNode<Add, Long>, Supplier<Map<String, Long>>> states = new IdentityHashMap<>();
    private Kind kind;
    private int commands;

    private interface Kind {
        TypedMachine<Add, Long, ? extends Map<String, Long>> make();
    }

    /** Is {@link Tally} as the successor of a state machine that had another hash. */
    private static final class RaisedTally implements TypedMachine<Add, Long, FrozenMap<String, Long>> {
        private final Tally tally = new Tally();

        @Override public Long apply(Add add) { return tally.apply(add); }
        @Override public FrozenMap<String, Long> snapshot() { return tally.snapshot(); }
        @Override public void restore(FrozenMap<String, Long> state) { tally.restore(state); }
        @Override public long stateHash() { return tally.stateHash(); }
        @Override public int stateHashVersion() { return 1; }
    }

    @Test
    void aTallyWithoutAHashChangesOverAndBack(@TempDir Path dir) {
        for (int run = 0; run < 3; run++) {
            try (TypedNode<Add, Long> node =
                run == 1 ? start(BalsaNode.development(dir), new MapTally())
                    : start(BalsaNode.development(dir), new PersistentTally())) {
                addSome(node);
                node.raft().takeSnapshot().join();
                addSome(node);
                assertHasAll(node);
            }
        }
    }

    @Test
    void aStateMapNeedsARaiseWhereThereWasAHash(@TempDir Path dir) {
        try (TypedNode<Add, Long> node = start(BalsaNode.development(dir), new MapTally())) {
            addSome(node);
            node.raft().takeSnapshot().join();
        }
        final String refusal =
            assertThrows(RaftException.class, () -> start(BalsaNode.development(dir), new Tally()).close())
                .getMessage();
        assertTrue(refusal.contains("stateHashVersion"), refusal);
        try (TypedNode<Add, Long> node = start(BalsaNode.development(dir), new RaisedTally())) {
            assertHasAll(node);
        }
    }

    @Test
    void aGroupChangesFromAPersistentMapToAPlainMapWithTheSameHash(@TempDir Path dir) {
        changeOverAndBack(dir, HashedTally::new, MapTally::new, true);
    }

    @Test
    void aGroupChangesFromAPersistentMapWithoutAHashToAStateMap(@TempDir Path dir) {
        changeOverAndBack(dir, PersistentTally::new, Tally::new, false);
    }

    @Test
    void aGroupChangesFromAPlainMapWithAHashToAStateMap(@TempDir Path dir) {
        changeOverAndBack(dir, MapTally::new, RaisedTally::new, false);
    }

    /** Restarts a running group twice, member by member. Each kind sends a snapshot to the other. */
    private void changeOverAndBack(Path dir, Kind before, Kind after, boolean haveOneHash) {
        kind = before;
        try (LocalGroup<TypedNode<Add, Long>> group = LocalGroup.start(3, dir, this::start)) {
            for (final Kind next : List.of(after, before)) {
                kind = next;
                final boolean hasHash = next.make().stateHash() != StateMachine.NO_HASH;
                for (int id = 0; id < 3; id++) {
                    changeOver(group, id, id == 0); // so both possible senders are of the other kind
                    for (int each = 0; each < 3; each++) {
                        addSome(group.member(each));
                        if (haveOneHash || (hasHash && id == 2)) {
                            passHashCheck(group.member(each));
                        }
                        assertHasAll(group.member(each));
                    }
                }
            }
        }
    }

    /** Restarts a member as the other kind, which first opens the snapshot of its predecessor. */
    private void changeOver(LocalGroup<TypedNode<Add, Long>> group, int id, boolean fallsBehind) {
        addSome(group.member(id));
        group.member(id).raft().takeSnapshot().join();
        group.stop(id);
        if (fallsBehind) {
            compactAll(group.member((id + 1) % 3));
            compactAll(group.member((id + 2) % 3));
        }
        group.restart(id);
        assertHasAll(group.member(id));
        if (fallsBehind) {
            assertTrue(group.member(id).raft().status().snapshots().installed() > 0, "it caught up by a snapshot");
        }
    }

    /** Writes until the member's log has lost all its present entries, and the next one. */
    private void compactAll(TypedNode<Add, Long> node) {
        addSome(node);
        final long last = node.raft().status().lastIndex();
        while (node.raft().status().snapshots().firstIndex() <= last + 1) {
            addSome(node);
            node.raft().takeSnapshot().join();
        }
    }

    /** Writes until the member knows of a newer agreed hash. A member with another hash stops there. */
    private void passHashCheck(TypedNode<Add, Long> node) {
        final RaftStatus before = node.raft().status();
        while (node.raft().status().stateCheck().agreedIndex() <= before.lastIndex()) {
            addSome(node);
        }
    }

    private void addSome(TypedNode<Add, Long> node) {
        for (int count = 0; count < 10; count++) {
            commands++;
            final Add add = new Add("name" + commands % 37, commands);
            assertEquals(model.apply(add), node.submit(add, TIMEOUT).orElseThrow());
        }
    }

    private void assertHasAll(TypedNode<Add, Long> node) {
        assertEquals(model.sums, new HashMap<>(node.read(states.get(node), TIMEOUT)));
    }

    private TypedNode<Add, Long> start(BalsaNode member) {
        member.raft(raft -> raft.keepLogBytes(0).stateHashEvery(8));
        return start(member, kind.make());
    }

    private TypedNode<Add, Long> start(BalsaNode member, TypedMachine<Add, Long, ? extends Map<String, Long>> machine) {
        final TypedNode<Add, Long> node = TypedNode.start(member, machine);
        states.put(node, machine::snapshot);
        return node;
    }
}
