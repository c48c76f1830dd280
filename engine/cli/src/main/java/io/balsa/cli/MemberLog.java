package io.balsa.cli;

import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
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

    /** Shows all events and the log writer, unless the operator's own configuration gives their loggers a level. */
    public static void showRoutine() {
        final List<Logger> unset = ROUTINE.stream().filter(MemberLog::hasDefaultLevel).toList();
        unset.forEach(logger -> logger.setLevel(Level.FINE));
        for (final Handler handler : Logger.getLogger("").getHandlers()) {
            if (!unset.isEmpty() && handler.getLevel().equals(Level.INFO)) {
                handler.setLevel(Level.FINE);
            }
        }
    }

    private static boolean hasDefaultLevel(Logger logger) {
        return logger.getParent() == null ? Level.INFO.equals(logger.getLevel())
            : logger.getLevel() == null && hasDefaultLevel(logger.getParent());
    }
}
