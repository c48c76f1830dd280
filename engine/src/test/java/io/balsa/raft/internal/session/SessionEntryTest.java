package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;

import io.balsa.raft.CommandId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The short headers of level 6. */
class SessionEntryTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] COMMAND = {42};
    private static final CommandId ID = new CommandId(9, 300, 298);
    private static final String NAMED = "0700000000000000" + "0900000000000000" + "04" + "ac02" + "02";
    private static final String OWN = "07" + "0900000000000000" + "ac02" + "02";
    private static final long[] NUMBERS = {1, 127, 128, 16_383, 16_384, 1L << 42, (1L << 56) - 1, Long.MAX_VALUE};

    private static String named(byte operation, long ticket, CommandId id) {
        final byte[] entry = SessionEntry.withHeadroom(COMMAND);
        return HEX.formatHex(entry, SessionEntry.writeCompactHeader(entry, operation, 7, ticket, id), entry.length);
    }

    private static String own(CommandId id) {
        final byte[] entry = SessionEntry.withHeadroom(COMMAND);
        return HEX.formatHex(entry, SessionEntry.writeOwnSessionHeader(entry, id), entry.length);
    }

    private static SessionEntry read(String entry) {
        return new SessionEntry(new UnsafeBuffer(HEX.parseHex("ff" + entry)), 1, entry.length() / 2);
    }

    private static void assertSays(String bytes, long origin, long ticket, CommandId id, boolean isOrdered) {
        final SessionEntry entry = read(bytes);
        assertTrue(entry.isWellFormed() && entry.isCommand(), bytes);
        assertEquals(List.of(origin, ticket, id, isOrdered, COMMAND.length, COMMAND[0]),
            List.of(entry.origin(), entry.ticket(), entry.id(), entry.isOrdered(), entry.commandLength(),
                entry.buffer().getByte(entry.commandOffset())),
            bytes);
    }

    @Test
    void theHeadersAreWrittenAsRecorded() {
        assertEquals("05" + NAMED + "2a", named(SessionEntry.COMMAND, 4, ID));
        assertEquals("06" + NAMED + "2a", named(SessionEntry.ORDERED, 4, ID));
        assertEquals(OWN + "2a", own(ID));
    }

    @Test
    void numbersOfEveryLengthComeBack() {
        for (final long sequence : NUMBERS) {
            for (final CommandId id : List.of(new CommandId(-9, sequence), new CommandId(9, sequence, 1))) {
                assertSays(own(id), id.session(), sequence, id, false);
                for (final long ticket : NUMBERS) {
                    assertSays(named(SessionEntry.COMMAND, ticket, id), 7, ticket, id, false);
                    assertSays(named(SessionEntry.ORDERED, ticket, id), 7, ticket, id, true);
                }
            }
        }
    }

    @Test
    void aHeaderThatIsCutOffIsMalformed() {
        for (final String header : List.of("05" + NAMED, "06" + NAMED, OWN)) {
            assertTrue(read(header).isWellFormed());
            for (int end = 0; end < header.length(); end += 2) {
                assertFalse(read(header.substring(0, end)).isWellFormed(), header.substring(0, end));
            }
        }
    }

    @Test
    void numbersOutOfRangeAndUnknownOperationsAreMalformed() {
        final String session = "0900000000000000";
        for (final String entry : List.of("07" + session + "0000", "07" + session + "0505",
            "07" + session + "05" + "ff".repeat(8) + "7f", "07" + session + "81".repeat(9) + "0100",
            "08" + NAMED + "00".repeat(41))) {
            assertFalse(read(entry).isWellFormed(), entry);
        }
    }
}
