package io.balsa.cli;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.balsa.node.OpenNode;
import io.balsa.raft.RaftListener;

/** Chooses what a program logs of its member: an operator needs the routine that an embedder is spared. */
public final class MemberLog {
    /** Held here, because a logger without a reference is collected and loses its level. */
    private static final List<Logger> ROUTINE =
        List.of(Logger.getLogger(RaftListener.class.getName()), Logger.getLogger(OpenNode.class.getName()));

    private MemberLog() {
    }

    /** Logs all events and the log writer at INFO, so that no handler needs another level. */
    public static void showRoutine() {
        for (final Logger logger : ROUTINE) {
            if (logger.isLoggable(Level.INFO)) {
                logger.setFilter(MemberLog::raise);
                logger.setLevel(Level.FINE);
            }
        }
    }

    private static boolean raise(LogRecord record) {
        if (record.getLevel().equals(Level.FINE)) {
            record.setLevel(Level.INFO);
        }
        return true;
    }
}
