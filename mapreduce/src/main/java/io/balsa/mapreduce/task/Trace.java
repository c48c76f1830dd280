package io.balsa.mapreduce.task;

import java.util.ArrayList;
import java.util.List;

/** Renders where the job's own code was when it failed, without the engine's frames under it. */
public final class Trace {
    /** What calls a job's code, and what calls that. */
    private static final List<String> CALLERS = List.of("io.balsa.mapreduce.data.", "io.balsa.mapreduce.worker.",
        "io.balsa.mapreduce.spark.", "io.balsa.raft.shared.", "java.", "jdk.", "scala.", "org.apache.spark.");
    /** Of each exception: a trace is stored with its job, and a recursion without end fills thousands of lines. */
    private static final int MAX_FRAMES = 24;
    private static final int MAX_CAUSES = 5;
    private static final int MAX_MESSAGE_LENGTH = 1000;

    private Trace() {
    }

    /** Returns the exception with its causes, in the form in which Java prints them. */
    public static String of(Throwable thrown) {
        final List<String> lines = new ArrayList<>();
        Throwable next = thrown;
        for (int i = 0; next != null && i < MAX_CAUSES; i++) {
            final String message = String.valueOf(next);
            lines.add((i == 0 ? "" : "Caused by: ")
                + (message.length() <= MAX_MESSAGE_LENGTH ? message
                    : message.substring(0, MAX_MESSAGE_LENGTH) + "..."));
            addFrames(next.getStackTrace(), lines);
            next = next.getCause();
        }
        return String.join("\n", lines);
    }

    /** Returns the frames of a thread that runs a task. */
    public static String of(StackTraceElement... frames) {
        final List<String> lines = new ArrayList<>();
        addFrames(frames, lines);
        return String.join("\n", lines);
    }

    private static void addFrames(StackTraceElement[] frames, List<String> lines) {
        int end = frames.length;
        while (end > 0 && CALLERS.stream().anyMatch(frames[end - 1].getClassName()::startsWith)) {
            end--;
        }
        if (end == 0) {
            end = frames.length; // none is the job's: then the engine's tell
        }
        for (int i = 0; i < Math.min(end, MAX_FRAMES); i++) {
            lines.add("\tat " + frames[i]);
        }
        if (end > MAX_FRAMES) {
            lines.add("\t... " + (end - MAX_FRAMES) + " more");
        }
    }
}
