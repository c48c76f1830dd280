package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows which late writes the drill finds, and which it allows. */
final class OrderClientTest {
    private final Journal journal = new Journal(() -> 0, line -> {});
    private String value = "";
    private String heldBack = "";
    private boolean holdsBack;
    private boolean isOpen = true;

    /**
     * A play has a letter for each event: an answered command, an unknown one, one that also breaks the connection, and
     * the late arrival of that write. A read follows an unknown write with an odd number.
     */
    @ParameterizedTest
    @CsvSource({"auaaa, 0", "aulaa, 0", "aaulaa, 0", "aualaa, 1", "aaualaa, 1", "auaaaalaa, 1", "abalaa, 0",
        "abalalaa, 1"})
    void onlyAWriteBehindAnAnswerOfItsOwnConnectionIsAFinding(String play, int findings) {
        final OrderClient client = new OrderClient(0, this::execute, () -> isOpen, journal);
        for (int i = 0; i < play.length(); i++) {
            final char event = play.charAt(i);
            if (event == 'l') {
                value = heldBack;
            } else {
                holdsBack = event != 'a';
                isOpen = event != 'b';
                client.step();
            }
        }
        assertEquals(findings, journal.findings().size(), journal.findings()::toString);
    }

    private StoreConnection.Answer execute(List<List<String>> commands) {
        final List<String> words = commands.get(commands.size() == 1 ? 0 : 1);
        if (holdsBack) {
            heldBack = words.getLast();
            return new StoreConnection.Unknown();
        }
        final String former = value;
        value = words.getFirst().equals("GET") ? value : words.getLast();
        return new StoreConnection.Done(List.of(former));
    }
}
