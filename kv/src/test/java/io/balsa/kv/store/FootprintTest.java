package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.RandomWords;
import org.junit.jupiter.api.Test;

final class FootprintTest {
    /** A command that grows the state unannounced passes the gate of a full store, and stops every member. */
    @Test
    void noCommandGrowsTheStateByMoreThanItsEstimate() {
        final RandomWords source = new RandomWords(new Random(1));
        KvView view = KvView.EMPTY.at(1_800_000_000_000L);
        int grown = 0;
        for (int i = 0; i < 30_000; i++) {
            final List<String> words = source.next();
            if (CommandTable.find(words.getFirst()).takes(words.size())) {
                final Command command = Command.call(RandomWords.bytes(words));
                final Draft draft = Draft.aside(view, i);
                new Execution(draft).run(command);
                final long growth = draft.view().heapBytes() - view.heapBytes();
                assertTrue(command.runsAtLeader() || growth <= Footprint.growth(view, command), words::toString);
                grown += growth > 0 ? 1 : 0;
                view = draft.view();
            }
        }
        assertTrue(grown > 1_000, "only " + grown + " commands added anything");
    }
}
