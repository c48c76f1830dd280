package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.wire.OpCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FootprintTest {
    /** A command that grows the state unannounced passes the gate of a full store, and stops every member. */
    @Test
    @Tag("slow")
    void noCommandGrowsTheStateByMoreThanItsEstimate() {
        final RandomWords source = new RandomWords(new Random(1));
        KvView view = KvView.EMPTY.at(new Moment(1_800_000_000_000L, 0));
        int grown = 0;
        for (int i = 0; i < 30_000; i++) {
            final List<String> words = source.next();
            if (CommandTable.find(words.getFirst()).takes(words.size())) {
                final Command command = Command.call(RandomWords.bytes(words));
                final Draft draft = Draft.scratch(view, i);
                new Execution(draft).run(command);
                final long growth = draft.view().heapBytes() - view.heapBytes();
                assertTrue(command.runsAtLeader() || growth <= estimate(view, command), words::toString);
                grown += growth > 0 ? 1 : 0;
                view = draft.view();
            }
        }
        assertTrue(grown > 1_000, "only " + grown + " commands added anything");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HSET k # v", "SADD k #", "ZADD k 1 #", "BALSA.IF none 0 ZINCRBY k 1 #"})
    void theEstimateCoversATableThatOutgrowsItsPacking(String form) {
        KvView view = KvView.EMPTY.at(new Moment(1_800_000_000_000L, 0));
        for (int i = 0; i < 2 * ElementTable.PACKED_ELEMENTS; i++) {
            for (final String name : List.of("long".repeat(20), "n" + i)) {
                final Command command = Command.call(RandomWords.bytes(List.of(form.replace("#", name).split(" "))));
                final Draft draft = Draft.scratch(view, i);
                new Execution(draft).run(command);
                assertTrue(draft.view().heapBytes() - view.heapBytes() <= estimate(view, command), name);
                view = name.startsWith("long") ? view : draft.view();
            }
        }
    }

    @Test
    void aKeyThatMsetRepeatsFreesItsOldValueOnce() {
        final String value = "x".repeat(10_000);
        final Draft draft = Draft.scratch(KvView.EMPTY.at(new Moment(1_800_000_000_000L, 0)), 1);
        new Execution(draft).run(Command.call(RandomWords.bytes(List.of("SET", "old", value))));
        final Command mset =
            new Command(OpCode.MSET, RandomWords.bytes(List.of("old", "", "old", "", "new", value + value)));
        assertTrue(estimate(draft.view(), mset) >= value.length());
    }

    private static long estimate(KvView view, Command command) {
        return Footprint.growth(view, command) + Footprint.unpacking(view, command);
    }
}
