package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

import io.balsa.node.OpenNode;
import io.balsa.raft.RaftListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MemberLogTest {
    private final Logger events = Logger.getLogger(RaftListener.class.getName());
    private final Logger writer = Logger.getLogger(OpenNode.class.getName());
    private final List<String> written = new ArrayList<>();
    private final Handler collector = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord record) {
            written.add(record.getLevel() + " " + record.getMessage());
        }
    };

    @AfterEach
    void restore() {
        for (final Logger logger : List.of(events, writer)) {
            logger.removeHandler(collector);
            logger.setFilter(null);
            logger.setLevel(null);
        }
    }

    @Test
    void theRoutineIsLoggedAtInfoUnlessTheOperatorWantsOnlyWarnings() {
        events.addHandler(collector);
        writer.addHandler(collector);
        writer.setLevel(Level.WARNING);
        MemberLog.showRoutine();
        events.fine("is follower in term 2");
        writer.fine("uses the log writer 'calls'");
        assertEquals(List.of("INFO is follower in term 2"), written);
    }
}
