package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FailureLinesTest {
    private static final String CONFIGURATION = "java.util.logging.config.file";

    private final Logger logger = Logger.getLogger(FailureLinesTest.class.getName());
    private final List<Runnable> timers = new ArrayList<>();
    private final FailureLines lines = new FailureLines(List.of(logger), timers::add);
    private final List<String> written = new ArrayList<>();
    private final Handler collector = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord record) {
            if (logger.getName().equals(record.getLoggerName())) {
                written.add(record.getMessage());
            }
        }
    };

    @BeforeEach
    void collect() {
        Logger.getLogger("").addHandler(collector);
    }

    @AfterEach
    void remove() {
        Logger.getLogger("").removeHandler(collector);
        logger.setFilter(null);
        System.clearProperty(CONFIGURATION);
    }

    @Test
    void onlyTheReportedReasonIsDropped() {
        lines.install();
        logger.severe("node 0 stops: the disk is gone");
        logger.warning("a warning");
        logger.severe("node 0 stops: the port cannot be closed");
        lines.reports("the disk is gone");
        logger.severe("node 0 stops: the disk is gone");
        timers.forEach(Runnable::run);
        assertEquals(List.of("a warning", "node 0 stops: the port cannot be closed"), written);
    }

    @Test
    void aLogThatTheOperatorRoutesGetsTheReasonAtOnce() {
        System.setProperty(CONFIGURATION, "logging.properties");
        lines.install();
        logger.severe("node 0 stops: the disk is gone");
        assertEquals(List.of("node 0 stops: the disk is gone"), written);
    }

    @Test
    void theReasonIsLoggedWhenTheReportIsLate() {
        lines.install();
        logger.severe("node 0 stops: the disk is gone");
        assertEquals(List.of(), written);
        timers.forEach(Runnable::run);
        assertEquals(List.of("node 0 stops: the disk is gone"), written);
    }
}
