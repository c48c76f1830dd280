package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class SharedSessionTest {
    private final SharedSession shared = new SharedSession(7);

    @Test
    void anIdNamesTheOldestUnfinishedCommand() {
        final CommandId first = shared.next();
        final CommandId second = shared.next();
        assertEquals(new CommandId(shared.session(), 2, 1), second);
        shared.finish(second);
        shared.finish(second);
        final CommandId third = shared.next();
        assertEquals(new CommandId(7, 3, 1), third);
        shared.finish(first);
        assertEquals(new CommandId(7, 4, 3), shared.next());
    }

    @Test
    void anIdFromElsewhereIsRefusedAndFinishesNothing() {
        shared.next();
        assertThrows(IllegalArgumentException.class, () -> shared.finish(new CommandId(9, 1)));
        assertThrows(IllegalArgumentException.class, () -> shared.finish(new CommandId(7, 2)));
        assertEquals(new CommandId(7, 2, 1), shared.next());
    }
}
