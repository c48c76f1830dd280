package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;

import picocli.CommandLine.Option;

/** Holds the options that turn off the early ways to replace a stalled or crashed leader. */
public final class FailoverOptions {
    @Option(names = "--no-hand-over-when-stalled",
        description = "go on leading although this member's slow disk or state machine holds callers up")
    private boolean noHandOverWhenStalled;

    @Option(names = "--no-crash-hints",
        description = "wait for the election timeout although the leader's host reports that its port is closed")
    private boolean noCrashHints;

    /** Returns whether a stalled leader hands over by itself. */
    public boolean handOverWhenStalled() {
        return !noHandOverWhenStalled;
    }

    /** Returns whether a leader's closed port starts an election early. */
    public boolean crashHints() {
        return !noCrashHints;
    }

    /** Returns the same options for another process. */
    public List<String> asArguments() {
        final List<String> arguments = new ArrayList<>();
        if (noHandOverWhenStalled) {
            arguments.add("--no-hand-over-when-stalled");
        }
        if (noCrashHints) {
            arguments.add("--no-crash-hints");
        }
        return arguments;
    }
}
