package io.balsa.raft.internal;

import java.util.List;

import io.balsa.raft.internal.thread.NodeLog;

/** Collects what a member without threads would log. */
public final class LoggedWarnings {
    private final WarningsTest.Lines lines = new WarningsTest.Lines();
    private final Warnings warnings;

    public LoggedWarnings(Wiring<?> parts) {
        warnings = new Warnings(new NodeLog(lines, "node " + parts.config.nodeId()), parts, () -> 0);
    }

    /** Returns the lines that have arisen since the last call, except the two that each restore has. */
    public List<String> poll() {
        return pollAll().stream().filter(line -> !line.matches(".*: (restores|has restored) the snapshot .*")).toList();
    }

    public List<String> pollAll() {
        lines.all.clear();
        warnings.logPending();
        return List.copyOf(lines.all);
    }
}
